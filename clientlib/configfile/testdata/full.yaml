# Cluster configuration, without accounts, tokens, webhooks and cover pages; see: faxmesh admin apply --help

groups:
  - name: "frontdesk"
    rights: "send,assign"
    directory_group: "Fax Front Desk"

departments:
  - name: "records"
    members: ["reception"]
    supervisors: ["admin"]
    numbers: ["+49305550100", "030123"]
    lines: ["north/line1"]
    printer: "north/archive"
    caller_id: "+49305550100"
    station_id: "+49 30 5550100"
    directory_group: "Fax Records"
    supervisor_group: "Fax Records Leads"
  - name: "Röntgen"
    members: ["reception"]
    numbers: ["030124"]

rules:
  - name: "night"
    lines: ["north/*"]
    called: ["030123"]
    callers: ["+4940*"]
    stations: ["LAB #1"]
    subaddresses: ["007"]
    hours: "Sat-Sun"
    zone: "Europe/Berlin"
    codes: ["LAB-*"]
    texts: ["stat request"]
    wait: 90
    accounts: ["reception"]
    departments: ["records"]
    mail: ["lab@example.org"]
    link_only: true
    printers: ["ward"]
    folders: ["archive"]
    forward: ["+49305550199"]
    to_sender: true
    forward_as: "admin"
    continue: true
  - name: "adverts"
    stations: ["TONER*"]
    junk: true

routes:
  - number: ""
    accounts: ["admin"]
  - number: "0301"
    caller: "040123"
    accounts: ["reception"]
  - number: "0309"
    accounts: ["admin"]
    owned: true

dial_plan:
  - name: "moved"
    numbers: "+4930*"
    rewrite: "+4940*"
    node: "north"
    down: 0
    closed: -1
    busy: 60
  - name: "denmark"
    numbers: "+45*"
    lines: ["north/line1"]
  - name: "wards"
    numbers: "4??"
    inside: "Berlin"
    site: "Berlin"

dial_rules:
  - prefix: "02"
    node: "north"

blocked:
  - number: "+49305550199"
    why: "private: \"no\" faxes"

retention:
  - days: 90
  - department: "records"
    days: 0

policy:
  - key: "SYSTEM.HIGHTCPDYNAMICPORT"
    value: "1200"
  - key: "SYSTEM.LOWTCPDYNAMICPORT"
    value: "1100"
  - key: "send.cover"
    site: "Berlin"
    value: "on"
    locked: true

passwords:
  - min_length: 12
    max_days: 90
    previous: 3

settings:
  - name: "totp-groups"
    value: "frontdesk"
