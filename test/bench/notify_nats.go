package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Timeouts of a NATS client.
const (
	natsConnectTimeout = 10 * time.Second // as long as a faxmesh client's
	natsRequestTimeout = time.Second      // the request is then sent again
	natsHeartbeat      = 4 * time.Second  // silence before a ping, and the wait for its response, as in a faxmesh client
	natsRetryDelay     = 250 * time.Millisecond
)

// Status codes in the header of a NATS response.
const (
	natsNotFound     = "404"
	natsNoResponders = "503"
)

// natsConn is a connection to a NATS server, with as much of the client protocol as the
// benchmark needs (https://docs.nats.io/reference/reference-protocols/nats-protocol). It keeps
// the NATS client library out of go.mod.
type natsConn struct {
	conn  net.Conn
	inbox string        // prefix of the reply subjects
	done  chan struct{} // closed when the connection has ended

	mu      sync.Mutex
	lastID  int
	replies map[string]chan natsMsg // by reply subject
}

type natsMsg struct {
	subject string
	header  string // status line and fields, or ""
	body    []byte
}

// status returns the message's status code, or "".
func (m natsMsg) status() string {
	line, _, _ := strings.Cut(m.header, "\r\n")
	if words := strings.Fields(line); len(words) > 1 {
		return words[1]
	}
	return ""
}

// number returns the value of a numeric header field, or 0.
func (m natsMsg) number(field string) uint64 {
	_, rest, _ := strings.Cut(m.header, "\r\n"+field+":")
	value, _, _ := strings.Cut(rest, "\r\n")
	n, _ := strconv.ParseUint(strings.TrimSpace(value), 10, 64)
	return n
}

// dialNATS connects and logs in. Unless subject is "", it subscribes to it and passes its
// messages to handle, which must not block.
func dialNATS(ctx context.Context, addr string, config *tls.Config, token, subject string, handle func(natsMsg)) (_ *natsConn, err error) {
	raw, err := (&net.Dialer{Timeout: natsConnectTimeout}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = raw.Close()
		}
	}()
	if err := raw.SetDeadline(time.Now().Add(natsConnectTimeout)); err != nil {
		return nil, err
	}
	if _, err := bufio.NewReader(raw).ReadString('\n'); err != nil { // INFO precedes TLS
		return nil, err
	}
	c := &natsConn{conn: tls.Client(raw, config), inbox: "_INBOX." + rand.Text() + ".", done: make(chan struct{}), replies: map[string]chan natsMsg{}}
	hello := fmt.Sprintf("CONNECT {\"verbose\":false,\"tls_required\":true,\"headers\":true,\"no_responders\":true,\"auth_token\":%q}\r\nSUB %s* 1\r\n", token, c.inbox)
	if subject != "" {
		hello += "SUB " + subject + " 2\r\n"
	}
	if _, err := io.WriteString(c.conn, hello+"PING\r\n"); err != nil {
		return nil, err
	}
	in := bufio.NewReaderSize(c.conn, 1024)
	for op := ""; op != "PONG"; {
		if op, err = c.readOp(in, handle); err != nil {
			return nil, err
		}
	}
	if err := raw.SetDeadline(time.Time{}); err != nil {
		return nil, err
	}
	go func() {
		defer close(c.done)
		defer raw.Close()
		ping := time.AfterFunc(natsHeartbeat, func() { _, _ = io.WriteString(c.conn, "PING\r\n") })
		defer ping.Stop()
		for raw.SetReadDeadline(time.Now().Add(2*natsHeartbeat)) == nil {
			if _, err := c.readOp(in, handle); err != nil {
				return
			}
			ping.Reset(natsHeartbeat)
		}
	}()
	return c, nil
}

// readOp reads and handles one operation from the server, and returns its name.
func (c *natsConn) readOp(in *bufio.Reader, handle func(natsMsg)) (op string, err error) {
	line, err := in.ReadString('\n')
	words := strings.Fields(line)
	if err != nil || len(words) == 0 {
		return "", err
	}
	switch op = words[0]; op {
	case "PING":
		_, err = io.WriteString(c.conn, "PONG\r\n")
	case "-ERR":
		err = errors.New("the NATS server reports " + strings.TrimSpace(line))
	case "MSG", "HMSG": // op subject sid [reply] [header bytes] total bytes
		size, headerSize := 0, 0
		if size, err = strconv.Atoi(words[len(words)-1]); err == nil && op == "HMSG" {
			headerSize, err = strconv.Atoi(words[len(words)-2])
		}
		if err != nil {
			return op, err
		}
		data := make([]byte, size+len("\r\n"))
		if _, err = io.ReadFull(in, data); err != nil {
			return op, err
		}
		m := natsMsg{words[1], string(data[:headerSize]), data[headerSize:size]}
		if !strings.HasPrefix(m.subject, c.inbox) {
			handle(m)
		} else if reply := c.takeReply(m.subject); reply != nil {
			reply <- m
		}
	}
	return op, err
}

func (c *natsConn) takeReply(subject string) chan natsMsg {
	c.mu.Lock()
	defer c.mu.Unlock()
	reply := c.replies[subject]
	delete(c.replies, subject)
	return reply
}

// request publishes a message and waits for the response. It retries while no server responds,
// so the request must be idempotent. fields holds header lines, each ending in CRLF.
func (c *natsConn) request(ctx context.Context, subject, fields string, body []byte) (natsMsg, error) {
	reply := make(chan natsMsg, 1)
	c.mu.Lock()
	c.lastID++
	replyTo := c.inbox + strconv.Itoa(c.lastID)
	c.mu.Unlock()
	defer c.takeReply(replyTo)
	var out bytes.Buffer
	header := "NATS/1.0\r\n" + fields + "\r\n"
	fmt.Fprintf(&out, "HPUB %s %s %d %d\r\n%s%s\r\n", subject, replyTo, len(header), len(header)+len(body), header, body)
	for {
		c.mu.Lock()
		c.replies[replyTo] = reply
		c.mu.Unlock()
		if _, err := c.conn.Write(out.Bytes()); err != nil {
			return natsMsg{}, err
		}
		for retry := time.After(natsRequestTimeout); retry != nil; {
			select {
			case m := <-reply:
				if m.status() != natsNoResponders && !bytes.Contains(m.body, []byte(`"code":`+natsNoResponders)) {
					return m, nil
				}
				retry = time.After(natsRetryDelay)
			case <-retry:
				retry = nil
			case <-c.done:
				return natsMsg{}, errors.New("the connection to the NATS server was lost")
			case <-ctx.Done():
				return natsMsg{}, ctx.Err()
			}
		}
	}
}

func (c *natsConn) close() {
	_ = c.conn.Close()
	<-c.done
}
