package passwords

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"runtime"
	"runtime/metrics"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/weak"
	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"
)

// Password limits.
const (
	Min        = 8    // characters
	Max        = 1024 // bytes
	MaxHashing = 2    // concurrent hashes; each takes 19 MiB and one CPU
	hashWait   = 10 * time.Second
)

// Cost holds the argon2id parameters for new hashes (OWASP's second choice). Only tests
// change it.
var Cost = struct{ Memory, Time uint32 }{Memory: 19456, Time: 2} // KiB, rounds

const (
	hashThreads = 1
	saltLen     = 16
	keyLen      = 32
)

var phcEncoding = base64.RawStdEncoding.Strict()

// Check returns an error if password is not acceptable as a new password.
func Check(password string) error {
	switch {
	case !utf8.ValidString(password):
		return fax.Errorf(fax.Invalid, "the password is not valid UTF-8; choose another")
	case utf8.RuneCountInString(password) < Min:
		return fax.Errorf(fax.Invalid, "the password has fewer than %d characters; choose a longer one", Min)
	case len(password) > Max:
		return fax.Errorf(fax.Invalid, "the password has more than %d bytes; choose a shorter one", Max)
	case weak.Common(password):
		return fax.Errorf(fax.Invalid, "the password is too common and easy to guess; %s", passwordAdvice)
	}
	return nil
}

const passwordAdvice = "choose another, such as three unrelated words"

// CheckOf returns an error if a new password fails Check or resembles the account name.
func CheckOf(name, password string) error {
	if weak.Named(password, name) {
		return fax.Errorf(fax.Invalid, "the password is too similar to the account name; %s", passwordAdvice)
	}
	return Check(password)
}

// Hash validates a new password and returns its argon2id PHC string. The password is
// normalized to NFC first.
func Hash(password string) (string, error) {
	if err := Check(password); err != nil {
		return "", err
	}
	return newHash(password), nil
}

func newHash(password string) string {
	p := phc{memory: Cost.Memory, time: Cost.Time, threads: hashThreads, salt: make([]byte, saltLen)}
	rand.Read(p.salt)
	p.key = p.derive(password, keyLen)
	return p.String()
}

// phc is a password hash as $argon2id$v=19$m=…,t=…,p=…$salt$key.
type phc struct {
	memory, time uint32
	threads      uint8
	salt, key    []byte
}

func (p phc) String() string {
	return fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=%d$%s$%s", argon2.Version, p.memory, p.time, p.threads,
		phcEncoding.EncodeToString(p.salt), phcEncoding.EncodeToString(p.key))
}

func (p phc) derive(password string, n int) []byte {
	defer reclaim(uint64(p.memory) << 10)
	return argon2.IDKey(norm.NFC.Bytes([]byte(password)), p.salt, p.time, p.memory, p.threads, uint32(n))
}

// reclaim frees the size bytes that a hash has used, if a garbage collection has less than
// that to scan. Otherwise a concurrent collection counts finished hashes as live and allows
// a multiple of them as garbage, so that a flood of logins triples a small node's memory.
func reclaim(size uint64) {
	scannable := []metrics.Sample{{Name: "/gc/scan/heap:bytes"}}
	metrics.Read(scannable)
	if scannable[0].Value.Uint64() < size {
		runtime.GC()
	}
}

// parsePHC parses a hash. It accepts any parameters that are cheap enough for a login.
func parsePHC(s string) (p phc, err error) {
	bad := errors.New("the account's password hash is not an argon2id PHC string; set a new password")
	parts := strings.Split(s, "$")
	if len(parts) != 6 || parts[0] != "" || parts[1] != "argon2id" || parts[2] != fmt.Sprintf("v=%d", argon2.Version) {
		return p, bad
	}
	if _, err := fmt.Sscanf(parts[3], "m=%d,t=%d,p=%d", &p.memory, &p.time, &p.threads); err != nil {
		return p, bad
	}
	if p.memory < 8 || p.memory > 256<<10 || p.time < 1 || p.time > 16 || p.threads < 1 || p.threads > 16 {
		return p, bad
	}
	if p.salt, err = phcEncoding.DecodeString(parts[4]); err != nil || len(p.salt) < 8 || len(p.salt) > 64 {
		return p, bad
	}
	if p.key, err = phcEncoding.DecodeString(parts[5]); err != nil || len(p.key) < 16 || len(p.key) > 64 {
		return p, bad
	}
	return p, nil
}

// Hasher hashes and verifies passwords with bounded concurrency.
type Hasher struct {
	slots chan struct{}
	decoy phc // checked instead of a real hash when the account does not exist
}

// NewHasher returns a Hasher that runs at most MaxHashing hashes at once.
func NewHasher() (Hasher, error) {
	h := Hasher{slots: make(chan struct{}, MaxHashing),
		decoy: phc{memory: Cost.Memory, time: Cost.Time, threads: hashThreads, salt: make([]byte, saltLen), key: make([]byte, keyLen)}}
	if _, err := rand.Read(h.decoy.salt); err != nil {
		return h, err
	}
	_, err := rand.Read(h.decoy.key)
	return h, err
}

// Check reports whether password matches hash. An empty hash, for an unknown account, takes
// the same time and never matches. The rate limit l is checked just before hashing, so that
// guesses sent in parallel cannot bypass it.
func (h Hasher) Check(ctx context.Context, hash, password string, l Limit) (right bool, err error) {
	p := h.decoy
	if hash != "" {
		if p, err = parsePHC(hash); err != nil {
			return false, err
		}
	}
	if len(password) > Max {
		password = password[:Max] // cannot be right, but costs the same
	}
	err = h.withSlot(ctx, func() error {
		if err := l.Check(); err != nil {
			return err
		}
		same := subtle.ConstantTimeCompare(p.derive(password, len(p.key)), p.key) == 1
		if right = same && hash != ""; !right {
			l.Wrong()
		}
		return nil
	})
	return right, err
}

// Make hashes a new password.
func (h Hasher) Make(ctx context.Context, password string) (hash string, err error) {
	err = h.withSlot(ctx, func() error {
		hash, err = Hash(password)
		return err
	})
	return hash, err
}

// MakeUnchecked is like Make, but does not validate the password. It is for passwords that an
// external directory has accepted.
func (h Hasher) MakeUnchecked(ctx context.Context, password string) (hash string, err error) {
	err = h.withSlot(ctx, func() error {
		hash = newHash(password)
		return nil
	})
	return hash, err
}

func (h Hasher) withSlot(ctx context.Context, f func() error) error {
	timer := time.NewTimer(hashWait)
	defer timer.Stop()
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
		return f()
	case <-timer.C:
		return fax.Errorf(fax.Busy, "too many logins in progress; retry later")
	case <-ctx.Done():
		return ctx.Err()
	}
}
