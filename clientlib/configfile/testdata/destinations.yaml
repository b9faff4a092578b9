destinations:
  - name: "Archive"
    kind: "hl7"
    address: "127.0.0.1:2575"
    departments: ["records"]
    everybody: true
    fields:
      - {name: "Patient", pattern: "0\\d{3,6}", example: "0123", hl7: "PID-3"}
      - {name: "Kind: \"a\"", choices: ["Überweisung", "Report, final"], optional: true, labels: ["Überweisung=Referral"]}
      - {name: "Born", date: "YYYYMMDD"}
    file_name: "{Patient}"
    sidecar: true
    tls: true
    ca: "first: \nsecond\n"
    constants: ["MSH-5=ARCHIVE"]

lookups:
  - destination: "Archive"
    url: "https://127.0.0.1/Patient?identifier=us|{number}"
    fill: ["Patient=number", "Born=born"]
    ca: "first"
    token_url: "https://127.0.0.1/token"
    client_id: "fax"
    scope: "system/Patient.read"
