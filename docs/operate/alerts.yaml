# Prometheus alert rules for a scrape job named faxmesh.
groups:
  - name: faxmesh
    rules:
      - alert: FaxNodeDead
        expr: up{job="faxmesh"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The server {{ $labels.instance }} does not respond"}
      - alert: FaxAlarm
        expr: max by (kind) (faxmesh_alarms) > 0
        labels: {severity: warning}
        annotations: {summary: "An alarm of the kind {{ $labels.kind }} is active"}
      - alert: FaxNodeAway
        expr: faxmesh_member_up == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} cannot reach {{ $labels.member }}"}
      - alert: FaxSiteDown
        expr: max by (site) (faxmesh_site_members_up) == 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "No server of the site {{ $labels.site }} is reachable"}
      - alert: FaxTrunkDown
        expr: max by (trunk) (faxmesh_trunk_up) == 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "The trunk {{ $labels.trunk }} is down, or its calls keep failing"}
      - alert: FaxLineDown
        expr: faxmesh_lines{state="down"} > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "A line of {{ $labels.node }} is down"}
      - alert: FaxWaitsLong
        expr: faxmesh_oldest_due_seconds > 3600
        for: 15m
        labels: {severity: critical}
        annotations: {summary: "A fax has been due for over an hour"}
      - alert: FaxDiskFull
        expr: faxmesh_disk_free_bytes / faxmesh_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "The disk of {{ $labels.node }} is over 90% full"}
      - alert: FaxWebCertificate
        expr: faxmesh_web_certificate_expiry_seconds - time() < 7 * 86400
        labels: {severity: warning}
        annotations: {summary: "The web certificate of {{ $labels.node }} expires within a week"}
      - alert: FaxNodeAlone
        expr: faxmesh_island == 1
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.node }} has no quorum"}
      - alert: FaxDocumentsAtOneSite
        expr: faxmesh_documents_at_one_site > 0
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "Some documents have copies at only one site"}
      - alert: FaxElections
        expr: delta(faxmesh_raft_term[15m]) > 5
        labels: {severity: warning}
        annotations: {summary: "The leader keeps changing"}
      - alert: FaxWebhookWaits
        expr: faxmesh_webhook_oldest_pending_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "An event has waited for {{ $labels.webhook }} for over 15 minutes"}
      - alert: FaxDeliveryFailed
        expr: max by (kind) (faxmesh_deliveries{state="failed"}) > 0
        labels: {severity: warning}
        annotations: {summary: "Deliveries of the kind {{ $labels.kind }} were given up"}
      - alert: FaxReadingBehind
        expr: max(faxmesh_reading_pending) > 100
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "Over 100 faxes wait for text recognition"}
