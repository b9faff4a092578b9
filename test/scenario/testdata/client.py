"""A faxmesh client, written from docs/develop/protocol.md alone.

Usage: client.py HOST:PORT FINGERPRINT ACCOUNT NUMBER FILE, with the password on
standard input. It logs in, lists the inbox, uploads the file, submits the fax, repeats
the submission, requests a nonexistent job and command, and logs out.
"""
import hashlib, socket, ssl, struct, sys

REQ, RES, ERR, PUSH, DATA, WINDOW, CANCEL, PING, PONG, GOAWAY = range(1, 11)
MORE, END = 1, 2
TIMEOUT = 90  # seconds; a busy node is slow to convert a large document


def pack(v):
    if v is None:
        return b"\xc0"
    if isinstance(v, bool):
        return b"\xc3" if v else b"\xc2"
    if isinstance(v, int):
        return struct.pack(">Bq", 0xD3, v)
    if isinstance(v, str):
        b = v.encode()
        return struct.pack(">BI", 0xDB, len(b)) + b
    if isinstance(v, bytes):
        return struct.pack(">BI", 0xC6, len(v)) + v
    if isinstance(v, list):
        return struct.pack(">BI", 0xDD, len(v)) + b"".join(map(pack, v))
    if isinstance(v, Raw):
        return v.data
    return struct.pack(">BI", 0xDF, len(v)) + b"".join(pack(k) + pack(w) for k, w in v.items())


class Raw:
    def __init__(self, data):
        self.data = data


class Reader:
    def __init__(self, b):
        self.b, self.at = b, 0

    def take(self, n):
        if self.at + n > len(self.b):
            raise ValueError("message too short")
        self.at += n
        return self.b[self.at - n : self.at]

    def num(self, fmt):
        return struct.unpack(">" + fmt, self.take(struct.calcsize(fmt)))[0]

    def value(self):
        c = self.num("B")
        if c < 0x80:
            return c
        if c >= 0xE0:
            return c - 256
        if c < 0x90:
            return self.map(c & 15)
        if c < 0xA0:
            return [self.value() for _ in range(c & 15)]
        if c < 0xC0:
            return self.take(c & 31).decode()
        if c == 0xC0:
            return None
        if c in (0xC2, 0xC3):
            return c == 0xC3
        numbers = {0xCA: "f", 0xCB: "d", 0xCC: "B", 0xCD: "H", 0xCE: "I", 0xCF: "Q", 0xD0: "b", 0xD1: "h", 0xD2: "i", 0xD3: "q"}
        if c in numbers:
            return self.num(numbers[c])
        if c in (0xC4, 0xC5, 0xC6):
            return self.take(self.num("BHI"[c - 0xC4]))
        if c in (0xD9, 0xDA, 0xDB):
            return self.take(self.num("BHI"[c - 0xD9])).decode()
        if c in (0xDC, 0xDD):
            return [self.value() for _ in range(self.num("HI"[c - 0xDC]))]
        if c in (0xDE, 0xDF):
            return self.map(self.num("HI"[c - 0xDE]))
        raise ValueError("unexpected byte %#x in a message" % c)

    def map(self, n):
        return {self.value(): self.value() for _ in range(n)}


class Refused(Exception):
    def __init__(self, failure):
        super().__init__(failure.get("t"))
        self.kind = failure.get("k", 0)


class Client:
    def __init__(self, addr, fingerprint):
        host, port = addr.rsplit(":", 1)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.check_hostname = False
        # The fingerprint identifies the cluster's CA. Fetch the CA certificate over an
        # unverified connection, check the fingerprint, then reconnect trusting that CA.
        context.verify_mode = ssl.CERT_NONE
        with socket.create_connection((host, int(port)), TIMEOUT) as tcp, context.wrap_socket(tcp) as tls:
            chain = tls._sslobj.get_unverified_chain()
            ca = ssl.PEM_cert_to_DER_cert(chain[-1].public_bytes())
        if hashlib.sha256(ca).hexdigest() != fingerprint:
            raise SystemExit("another cluster")
        context = ssl.create_default_context(cadata=ca)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.check_hostname = False
        self.sock = context.wrap_socket(socket.create_connection((host, int(port)), TIMEOUT))
        names = [n for kind, n in self.sock.getpeercert()["subjectAltName"] if kind == "URI"]
        if len(names) != 1 or not names[0].startswith("faxmesh://") or "/node/" not in names[0]:
            raise SystemExit("not a node")
        self.sock.sendall(b"FAX1" + bytes([1, 1, 0, 0]))
        answer = self.exactly(20)
        if answer[:4] != b"FAX1" or answer[4] != 1:
            raise SystemExit("no common version")
        self.window = struct.unpack(">I", answer[12:16])[0]
        self.stream = 0

    def exactly(self, n):
        b = b""
        while len(b) < n:
            part = self.sock.recv(n - len(b))
            if not part:
                raise SystemExit("the node has closed the connection")
            b += part
        return b

    def send(self, kind, flags, stream, payload):
        self.sock.sendall(struct.pack(">IBBI", len(payload), kind, flags, stream) + payload)

    def receive(self, stream):
        """Return the next frame of a stream, skipping unsolicited frames."""
        while True:
            n, kind, flags, of = struct.unpack(">IBBI", self.exactly(10))
            payload = self.exactly(n)
            if kind == PING:
                self.send(PONG, 0, 0, b"")
            elif kind == GOAWAY or kind == ERR and of == stream:
                raise Refused(Reader(payload).value())
            elif of == stream and stream:
                return kind, flags, Reader(payload).value()

    def request(self, command, message):
        self.stream += 1
        self.send(REQ, 0, self.stream, pack({"c": command, "b": Raw(pack(message))}))
        return self.stream

    def ask(self, command, message):
        stream, pages = self.request(command, message), []
        while True:
            kind, flags, answer = self.receive(stream)
            pages.append(answer)
            if not flags & MORE:
                return pages

    def upload(self, document):
        digest = hashlib.sha256(document)
        stream = self.request("upload", {"s": len(document), "h": digest.hexdigest(), "c": "pyclient"})
        _, flags, begun = self.receive(stream)
        if not flags & MORE:
            return begun["id"]
        sent = taken = begun.get("o", 0)
        while sent < len(document):
            part = document[sent : sent + 16384]
            while sent + len(part) - taken > self.window:
                taken = self.receive(stream)[2]["o"]
            self.send(DATA, 0, stream, part)
            sent += len(part)
        self.send(DATA, END, stream, digest.digest())
        while True:
            kind, _, answer = self.receive(stream)
            if kind == RES:
                return answer["id"]


def main():
    addr, fingerprint, account, number, name = sys.argv[1:]
    c = Client(addr, fingerprint)
    session = c.ask("login", {"a": account, "p": sys.stdin.readline().rstrip("\n"), "c": "client.py"})[0]["s"]
    print("logged in as", session["a"], "at", session["h"])
    faxes = [f for page in c.ask("inbox", {"l": 100}) for f in page["i"] or []]
    print("inbox:", len(faxes))
    with open(name, "rb") as f:
        document = f.read()
    order = {"id": hashlib.sha256(document + number.encode()).hexdigest()[:20], "u": c.upload(document), "n": number, "t": "from python"}
    job = c.ask("submit", {"o": order})[0]["j"]
    print("submitted:", job["id"], job["st"])
    order["u"] = c.upload(document)
    print("again:", c.ask("submit", {"o": order})[0]["j"]["id"] == job["id"])
    for command, message in (("job", {"id": "nosuch"}), ("dance", {})):
        try:
            c.ask(command, message)
        except Refused as e:
            print(command + ":", e.kind, e)
    c.ask("logout", {})
    print("logged out")


main()
