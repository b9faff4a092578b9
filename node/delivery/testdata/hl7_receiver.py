"""An HL7 receiver made of python3-hl7. PID-3 selects its response.

It prints its port, and for each message PID-5.1 and the hash of the document.
With the path of a certificate and key, it uses TLS.
"""
import asyncio
import base64
import hashlib
import ssl
import sys

from hl7.mllp import HL7StreamReader, HL7StreamWriter, start_hl7_server


async def receive(reader: HL7StreamReader, writer: HL7StreamWriter) -> None:
    message = await reader.readmessage()
    document = base64.b64decode(message["OBX.F5.R1.C5"], validate=True)
    print(message["PID.F5"], hashlib.sha256(document).hexdigest(), flush=True)
    response = message["PID.F3"]
    ack = message.create_ack(response if len(response) == 2 else "AA")
    if response == "wrong":
        ack["MSA.F2"] = "1"
    if response != "silent":
        writer.writemessage(ack)
    await reader.read()


async def main() -> None:
    tls = None
    if len(sys.argv) > 1:
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        tls.load_cert_chain(sys.argv[1])
    server = await start_hl7_server(receive, "127.0.0.1", 0, limit=1 << 26, encoding="utf-8", ssl=tls)
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()


asyncio.run(main())
