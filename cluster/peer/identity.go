package peer

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ServerName is the DNS name in every node certificate. It exists only because TLS
// libraries require one; a node is identified by its CA and URI.
const ServerName = "node.faxmesh.internal"

const (
	authorityLife = 20 * 365 * 24 * time.Hour
	skew          = 24 * time.Hour // how far a node's clock may be behind
	keyLen        = 32
	scheme        = "faxmesh"
)

// Identity holds a node's name and keys and the secrets that all members share. Every
// member has the CA key, so any member can admit new nodes and renew its own certificate. A
// node has access only if its key is in the member list. It is safe for concurrent use.
type Identity struct {
	Cluster    string
	Name       string
	GossipKey  []byte // 32 bytes, from which gossip encryption keys are derived
	SessionKey []byte // 32 bytes, signs client sessions

	settingsKey []byte // set only in a restored cluster; see SettingsKey

	ca    *x509.Certificate // founding CA
	caKey ed25519.PrivateKey
	trust authorities

	mu   sync.Mutex
	own  pair
	last *pair  // predecessor of own, for peers that have not seen the rotation
	next *pair  // replaces own once the members know it
	past []pair // predecessors of last, newest first
}

// Found creates a new cluster and returns the identity of its first node.
func Found(name string) (*Identity, error) {
	if err := fax.CheckName("node", name); err != nil {
		return nil, err
	}
	id := &Identity{Cluster: hex.EncodeToString(random(8)), Name: name, GossipKey: random(keyLen), SessionKey: random(keyLen)}
	id.caKey = ed25519.NewKeyFromSeed(random(ed25519.SeedSize))
	now := time.Now()
	var err error
	if id.ca, err = newCACert(id.Cluster, id.caKey, now); err != nil {
		return nil, err
	}
	if id.own, err = id.newPair(now); err != nil {
		return nil, err
	}
	return id, id.check()
}

// GossipKeyOf derives the gossip key from salt. An empty salt yields the cluster's original
// key. A removed node could derive the key too, but never receives the salt.
func (id *Identity) GossipKeyOf(salt []byte) ([]byte, error) {
	if len(salt) == 0 {
		return id.GossipKey, nil
	}
	key, err := hkdf.Key(sha256.New, id.GossipKey, salt, "faxmesh gossip", keyLen)
	if err != nil {
		return nil, fmt.Errorf("cannot derive the gossip encryption key: %w", err)
	}
	return key, nil
}

// SettingsKey returns the key that encrypts the secrets among the cluster's settings. It is not in
// the ledger, and neither a key rotation nor a restore changes it.
func (id *Identity) SettingsKey() []byte {
	if len(id.settingsKey) > 0 {
		return id.settingsKey
	}
	key, _ := hkdf.Key(sha256.New, id.GossipKey, nil, "faxmesh settings", keyLen) // fails only for other lengths
	return key
}

func random(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

func serial(key ed25519.PublicKey, name string) *big.Int {
	sum := sha256.Sum256(append(append([]byte{}, key...), name...))
	sum[0] &= 0x7f
	return new(big.Int).SetBytes(sum[:16])
}

func (id *Identity) sign(key ed25519.PublicKey, name string, now time.Time) (*x509.Certificate, error) {
	now = now.Truncate(time.Second)
	return signUnder(id.activeCA(), id.Cluster, key, name, now.Add(-skew), now.Add(certificateLife))
}

// Admit issues a certificate for a joining node's signing request (PKCS #10, DER). Only the
// public key is taken from the request.
func (id *Identity) Admit(request []byte, name string) (*x509.Certificate, error) {
	if err := fax.CheckName("node", name); err != nil {
		return nil, err
	}
	csr, err := x509.ParseCertificateRequest(request)
	if err != nil {
		return nil, fmt.Errorf("cannot parse the certificate request: %w", err)
	}
	if err := csr.CheckSignature(); err != nil {
		return nil, fmt.Errorf("cannot verify the certificate request: %w", err)
	}
	key, ok := csr.PublicKey.(ed25519.PublicKey)
	if !ok {
		return nil, errors.New("the certificate request is not for an Ed25519 key")
	}
	return id.sign(key, name, time.Now())
}

// check verifies that the parts of the identity are consistent. An expired certificate is
// not an error, because the node renews it itself.
func (id *Identity) check() error {
	cluster, name, err := nodeOf(id.own.leaf)
	if err != nil {
		return err
	}
	switch {
	case !id.own.matches():
		return fmt.Errorf("private key in %s does not match its certificate", nodeFile)
	case id.caKey != nil && !id.caKey.Public().(ed25519.PublicKey).Equal(id.ca.PublicKey):
		return errors.New("ca.key does not match ca.crt")
	case cluster != id.Cluster || name != id.Name:
		return fmt.Errorf("the certificate is for node %s of cluster %s, not node %s of cluster %s", name, cluster, id.Name, id.Cluster)
	case len(id.GossipKey) != keyLen || len(id.SessionKey) != keyLen:
		return errors.New("cluster secrets are incomplete")
	}
	return nil
}

func nodeOf(cert *x509.Certificate) (cluster, name string, err error) {
	if len(cert.URIs) != 1 || cert.URIs[0].Scheme != scheme {
		return "", "", errors.New("not a faxmesh node certificate")
	}
	name, ok := strings.CutPrefix(cert.URIs[0].Path, "/node/")
	if !ok || fax.CheckName("node", name) != nil {
		return "", "", errors.New("not a faxmesh node certificate")
	}
	return cert.URIs[0].Host, name, nil
}

func checkValidity(cert *x509.Certificate, now time.Time) error {
	if now.Before(cert.NotBefore) || now.After(cert.NotAfter) {
		return fmt.Errorf("certificate of %q is only valid from %s to %s; check the clocks of both nodes", cert.Subject.CommonName,
			cert.NotBefore.Format(time.DateTime), cert.NotAfter.Format(time.DateTime))
	}
	return nil
}
