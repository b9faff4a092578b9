package ground

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"sync"
	"testing"
)

// The range of loopback addresses to allocate. Binding claimPort on an address reserves it
// across processes; neither systems nor tests pick that port.
const (
	firstAddress = 64 << 16 // 127.64.0.0
	addresses    = 64 << 16
	claimPort    = 65353
)

type purpose struct{ test, what string }

var (
	mu     sync.Mutex
	next   = os.Getpid() * 97
	given  = map[purpose]string{}
	claims []*net.UDPConn // kept open until the process exits
)

// Address returns a loopback address reserved for test t and purpose what; repeated calls
// return the same one. No other test in any process gets it, so a stopped node's port stays
// free. On systems with a single loopback address it returns 127.0.0.1.
func Address(t testing.TB, what string) string {
	t.Helper()
	if runtime.GOOS != "linux" {
		return "127.0.0.1"
	}
	mu.Lock()
	defer mu.Unlock()
	key := purpose{t.Name(), what}
	if addr, is := given[key]; is {
		return addr
	}
	for range addresses {
		next++
		n := firstAddress + next%addresses
		if n&255 == 0 || n&255 == 255 {
			continue
		}
		ip := net.IPv4(127, byte(n>>16), byte(n>>8), byte(n))
		claim, err := net.ListenUDP("udp", &net.UDPAddr{IP: ip, Port: claimPort})
		if err != nil {
			continue
		}
		claims = append(claims, claim)
		given[key] = ip.String()
		return given[key]
	}
	t.Fatalf("none of %d loopback addresses is free", addresses)
	return ""
}

// FreePort returns an address that is free for TCP and UDP. Its port is below the ephemeral
// range, so that it stays free.
func FreePort(t testing.TB) string {
	t.Helper()
	for range 50 {
		addr := fmt.Sprintf("127.0.0.1:%d", 10_000+rand.IntN(20_000))
		tcp, err := net.Listen("tcp", addr)
		if err != nil {
			continue
		}
		udp, err := net.ListenPacket("udp", addr)
		tcp.Close()
		if err == nil {
			udp.Close()
			return addr
		}
	}
	t.Fatal("no port is free for both TCP and UDP")
	return ""
}
