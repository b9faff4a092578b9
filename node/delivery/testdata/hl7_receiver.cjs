// @ts-check
// An HL7 receiver made of @medplum/hl7. It behaves as hl7_receiver.py does.
const { createHash } = require("node:crypto");
const { createServer } = require("node:net");
const { Hl7Connection } = require("@medplum/hl7");

/** @type {Record<string, string>} The library leaves escape sequences to its callers. */
const escaped = { F: "|", S: "^", R: "~", E: "\\", T: "&" };

// The library's own server listens on all addresses.
const server = createServer((socket) => {
  const connection = new Hl7Connection(socket);
  connection.addEventListener("message", ({ message }) => {
    /** @type {(segment: string, field: number, component: number) => string} */
    const at = (segment, field, component) => message.getSegment(segment)?.getComponent(field, component) ?? "";
    const name = at("PID", 5, 1).replace(/\\([FSRET])\\/g, (_, letter) => escaped[letter]);
    console.log(name, createHash("sha256").update(at("OBX", 5, 5), "base64").digest("hex"));
    const response = at("PID", 3, 1);
    const ack = message.buildAck({ ackCode: response === "AE" || response === "AR" ? response : "AA" });
    if (response === "wrong") ack.getSegment("MSA")?.setField(2, "1");
    if (response !== "silent") connection.send(ack);
  });
});
server.listen(0, "127.0.0.1", () => console.log(String(/** @type {import("node:net").AddressInfo} */ (server.address()).port)));
