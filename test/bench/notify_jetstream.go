package main

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	mrand "math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// natsProgram is the peer of the notification benchmark.
const natsProgram = "nats-server"

// eventStream configures the stream: three replicas on disk, and one subject per subscriber.
// The stream republishes each committed message, and a subscriber that has missed some fetches
// them from any replica. That is JetStream's cheapest way to serve many subscribers: a
// replicated consumer for each would add 10,000 Raft groups.
const eventStream = `{"name":"events","subjects":["events.*"],"storage":"file","num_replicas":3,"allow_direct":true,
	"republish":{"src":"events.>","dest":"live.>"}}`

// natsConfig is a server's configuration. Like faxmesh, it uses TLS on all connections, with
// Ed25519 certificates. Unlike faxmesh, JetStream acknowledges messages without fsync.
const natsConfig = `server_name: %[1]s
listen: %[2]s
authorization { token: %[3]q, timeout: 10 }
tls { cert_file: server.pem, key_file: server.pem, timeout: 10 }
ping_interval: "4s"
ping_max: 1
jetstream { store_dir: %[1]s }
cluster {
	name: bench
	listen: %[4]s
	routes: [%[5]s]
	tls { cert_file: server.pem, key_file: server.pem, ca_file: ca.pem, timeout: 10 }
}
`

// jetStream is a cluster of three NATS servers with one stream of events.
type jetStream struct {
	*nodes
	tls *tls.Config
}

func startJetStream(ctx context.Context, dir, program, token string) (_ *jetStream, err error) {
	j := &jetStream{nodes: &nodes{dir: filepath.Join(dir, "jetstream"), program: program, token: token}}
	defer func() {
		if err != nil {
			j.close()
		}
	}()
	if err := errors.Join(os.Mkdir(j.dir, 0o700), writeCertificates(j.dir)); err != nil {
		return nil, err
	}
	if j.tls, err = natsTLS(j.dir); err != nil {
		return nil, err
	}
	ports, err := freePorts(6)
	if err != nil {
		return nil, err
	}
	addr := func(i int) string { return fmt.Sprintf("127.0.0.1:%d", ports[i]) }
	routes := fmt.Sprintf("nats://%s, nats://%s, nats://%s", addr(3), addr(4), addr(5))
	for i, name := range []string{"north", "south", "west"} {
		n := &benchNode{name: name, clients: addr(i)}
		j.all = append(j.all, n)
		if err := os.WriteFile(filepath.Join(j.dir, name+".conf"), fmt.Appendf(nil, natsConfig, name, n.clients, token, addr(3+i), routes), 0o600); err != nil {
			return nil, err
		}
		if err := j.start(ctx, n); err != nil {
			return nil, err
		}
	}
	_, err = j.awaitStream(ctx, "CREATE", eventStream)
	return j, err
}

func (j *jetStream) start(ctx context.Context, n *benchNode) (err error) {
	if n.proc, err = j.run("-c", n.name+".conf"); err != nil {
		return err
	}
	return n.proc.wait(ctx, "Server is ready", nodeReady)
}

func (j *jetStream) restart(ctx context.Context, node int) error {
	if err := j.start(ctx, j.all[node]); err != nil {
		return err
	}
	_, err := j.leader(ctx)
	return err
}

func (j *jetStream) leader(ctx context.Context) (int, error) { return j.awaitStream(ctx, "INFO", "") }

// awaitStream repeats a request of the stream API until its response shows a leader and two
// current replicas. It returns the leader's index.
func (j *jetStream) awaitStream(ctx context.Context, verb, body string) (leader int, err error) {
	ctx, cancel := context.WithTimeout(ctx, nodeReady)
	defer cancel()
	c, err := dialNATS(ctx, j.all[0].clients, j.tls, j.token, "", nil)
	if err != nil {
		return 0, err
	}
	defer c.close()
	for last := []byte(nil); ; {
		m, err := c.request(ctx, "$JS.API.STREAM."+verb+".events", "", []byte(body))
		if err != nil {
			return 0, fmt.Errorf("the stream is not ready: %w; last response: %s", err, last)
		}
		var stream struct {
			Cluster struct {
				Leader   string
				Replicas []struct{ Current bool }
			}
		}
		if err := json.Unmarshal(m.body, &stream); err != nil {
			return 0, fmt.Errorf("stream information %q: %w", m.body, err)
		}
		leader = slices.IndexFunc(j.all, func(n *benchNode) bool { return n.name == stream.Cluster.Leader })
		if r := stream.Cluster.Replicas; leader >= 0 && len(r) == 2 && r[0].Current && r[1].Current {
			return leader, nil
		}
		if last = m.body; leader >= 0 {
			verb, body = "INFO", ""
		}
		time.Sleep(100 * time.Millisecond) // poll interval
	}
}

func (j *jetStream) publisher(ctx context.Context, node int) (publisher, error) {
	c, err := dialNATS(ctx, j.all[node].clients, j.tls, j.token, "", nil)
	if err != nil {
		return publisher{}, err
	}
	return publisher{close: c.close, publish: func(ctx context.Context, session int, text string) error {
		m, err := c.request(ctx, "events."+clerk(session), "Nats-Msg-Id: "+text+"\r\n", []byte(text))
		if err == nil && strings.Contains(string(m.body), `"error"`) {
			err = fmt.Errorf("JetStream refused the event: %s", m.body)
		}
		return err
	}}, nil
}

// natsSubscriber receives one account's events from JetStream, each once and in order.
type natsSubscriber struct {
	account string
	servers []string
	tls     *tls.Config
	token   string
	live    chan natsMsg

	conn *natsConn
	at   int    // index of the connected server
	last uint64 // stream sequence number of the last event
}

// subscribeNATS connects subscriber i to the same node as faxmesh's session i.
func subscribeNATS(ctx context.Context, i int, o notifyOptions, config *tls.Config) (listener, error) {
	s := &natsSubscriber{account: clerk(i), tls: config, token: o.secret, live: make(chan natsMsg, 16)}
	s.servers = strings.Split(o.seeds, ",")
	if err := s.connect(ctx, homeOf(i)); err != nil {
		return nil, err
	}
	s.catchUp(ctx, func(delivery) {}) // skips the events of earlier parts
	return s.listen, nil
}

func (s *natsSubscriber) connect(ctx context.Context, server int) (err error) {
	s.at = server
	s.conn, err = dialNATS(ctx, s.servers[server], s.tls, s.token, "live."+s.account, func(m natsMsg) {
		select {
		case s.live <- m:
		default: // the next message reveals the gap
		}
	})
	return err
}

func (s *natsSubscriber) listen(ctx context.Context, report func(delivery)) {
	for {
		select {
		case m := <-s.live:
			if m.number("Nats-Last-Sequence") > s.last {
				s.catchUp(ctx, report)
			}
			s.deliver(m, "own connection", report)
		case <-s.conn.done:
			// Like the NATS client library, try another server at once.
			for s.connect(ctx, (s.at+1+mrand.IntN(len(s.servers)-1))%len(s.servers)) != nil {
				select {
				case <-time.After(natsRetryDelay):
				case <-ctx.Done():
					return
				}
			}
			s.catchUp(ctx, report)
		case <-ctx.Done():
			s.conn.close()
			return
		}
	}
}

// catchUp fetches the events after the last delivered one.
func (s *natsSubscriber) catchUp(ctx context.Context, report func(delivery)) {
	for {
		m, err := s.conn.request(ctx, "$JS.API.DIRECT.GET.events", "", fmt.Appendf(nil, `{"seq":%d,"next_by_subj":"events.%s"}`, s.last+1, s.account))
		if err != nil || m.status() == natsNotFound || !s.deliver(m, "asked for", report) {
			return
		}
	}
}

// deliver reports the event in m and returns true, unless the event is not new.
func (s *natsSubscriber) deliver(m natsMsg, way string, report func(delivery)) bool {
	seq := m.number("Nats-Sequence")
	if seq <= s.last {
		return false
	}
	s.last = seq
	report(delivery{Text: string(m.body), Way: way, Came: time.Now()})
	return true
}

// writeCertificates writes a new CA's certificate to dir/ca.pem, and a certificate and key for
// 127.0.0.1 to dir/server.pem.
func writeCertificates(dir string) error {
	caPublic, caKey, err1 := ed25519.GenerateKey(rand.Reader)
	public, key, err2 := ed25519.GenerateKey(rand.Reader)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	until := time.Now().Add(24 * time.Hour)
	ca := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "bench"}, NotAfter: until,
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	server := &x509.Certificate{SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: natsProgram}, NotAfter: until,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	caDER, err1 := x509.CreateCertificate(rand.Reader, ca, ca, caPublic, caKey)
	serverDER, err2 := x509.CreateCertificate(rand.Reader, server, ca, public, caKey)
	keyDER, err3 := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	encode := func(kind string, der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}) }
	return errors.Join(os.WriteFile(filepath.Join(dir, "ca.pem"), encode("CERTIFICATE", caDER), 0o600),
		os.WriteFile(filepath.Join(dir, "server.pem"), append(encode("CERTIFICATE", serverDER), encode("PRIVATE KEY", keyDER)...), 0o600))
}

// natsTLS returns a client configuration that trusts the CA in dir/ca.pem.
func natsTLS(dir string) (*tls.Config, error) {
	ca, err := os.ReadFile(filepath.Join(dir, "ca.pem"))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: roots, ServerName: "127.0.0.1"}, err
}
