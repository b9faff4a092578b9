package peer

import (
	"crypto"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxLeaves limits the cache of leaf certificates.
const maxLeaves = 64

// Generation is one version of the CA key and the session signing key. Members derive both
// keys from its salt and the secrets they received on joining.
type Generation struct {
	Serial    uint64
	Salt      []byte // empty for the founding generation
	Authority []byte // CA certificate, DER; empty for the founding generation
}

// authority is a CA that signs node certificates. Clients identify the cluster by its CA.
type authority struct {
	cert *x509.Certificate
	key  ed25519.PrivateKey
}

// fingerprint returns the hex SHA-256 of the CA certificate, which clients pin.
func (a authority) fingerprint() string {
	sum := sha256.Sum256(a.cert.Raw)
	return hex.EncodeToString(sum[:])
}

// authorities holds the CAs under which this node can present a certificate.
type authorities struct {
	mu     sync.Mutex
	all    []authority // only the founding CA unless others are installed
	active authority
	leaves map[string]*x509.Certificate // this node's certificates, by CA and original leaf
}

func newCACert(cluster string, key ed25519.PrivateKey, now time.Time) (*x509.Certificate, error) {
	now = now.Truncate(time.Second)
	public := key.Public().(ed25519.PublicKey)
	template := &x509.Certificate{
		SerialNumber:          serial(public, cluster),
		Subject:               pkix.Name{CommonName: "faxmesh cluster " + cluster},
		NotBefore:             now.Add(-skew),
		NotAfter:              now.Add(authorityLife),
		KeyUsage:              x509.KeyUsageCertSign,
		IsCA:                  true,
		BasicConstraintsValid: true,
		MaxPathLenZero:        true,
		URIs:                  []*url.URL{{Scheme: scheme, Host: cluster}},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		return nil, fmt.Errorf("cannot create the cluster's CA certificate: %w", err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("cannot parse the cluster's CA certificate: %w", err)
	}
	return cert, nil
}

func (id *Identity) authorityKey(salt []byte) (ed25519.PrivateKey, error) {
	seed, err := hkdf.Key(sha256.New, id.GossipKey, salt, "faxmesh authority", ed25519.SeedSize)
	if err != nil {
		return nil, fmt.Errorf("cannot derive the CA key: %w", err)
	}
	return ed25519.NewKeyFromSeed(seed), nil
}

// NewAuthority derives a CA key from salt and returns its self-signed certificate in DER form.
// One member does this for the whole cluster.
func (id *Identity) NewAuthority(salt []byte, now time.Time) ([]byte, error) {
	key, err := id.authorityKey(salt)
	if err != nil {
		return nil, err
	}
	cert, err := newCACert(id.Cluster, key, now)
	if err != nil {
		return nil, err
	}
	return cert.Raw, nil
}

// SessionKeyOf derives the session signing key from salt. An empty salt yields the
// cluster's original key.
func (id *Identity) SessionKeyOf(salt []byte) ([]byte, error) {
	if len(salt) == 0 {
		return id.SessionKey, nil
	}
	key, err := hkdf.Key(sha256.New, id.SessionKey, salt, "faxmesh sessions", keyLen)
	if err != nil {
		return nil, fmt.Errorf("cannot derive the session key: %w", err)
	}
	return key, nil
}

// Install replaces this node's CA certificates with those in generations, and activates the
// one numbered activeSerial.
func (id *Identity) Install(generations []Generation, activeSerial uint64) error {
	var held []authority
	var used *authority
	for _, g := range generations {
		a := authority{id.ca, id.caKey}
		if len(g.Authority) > 0 {
			cert, err := x509.ParseCertificate(g.Authority)
			if err != nil {
				return fmt.Errorf("cannot parse the CA certificate of key generation %d: %w", g.Serial, err)
			}
			key, err := id.authorityKey(g.Salt)
			if err != nil {
				return err
			}
			a = authority{cert, key}
		}
		if a.key == nil || !a.key.Public().(ed25519.PublicKey).Equal(a.cert.PublicKey) {
			return fmt.Errorf("CA certificate of key generation %d does not match this node's cluster secrets", g.Serial)
		}
		if held = append(held, a); g.Serial == activeSerial {
			used = &a
		}
	}
	if used == nil {
		return fmt.Errorf("the cluster's active keys (generation %d) are unknown to this node", activeSerial)
	}
	id.trust.mu.Lock()
	defer id.trust.mu.Unlock()
	id.trust.all, id.trust.active, id.trust.leaves = held, *used, nil
	return nil
}

func (id *Identity) activeCA() authority {
	id.trust.mu.Lock()
	defer id.trust.mu.Unlock()
	if id.trust.active.cert == nil {
		return authority{id.ca, id.caKey}
	}
	return id.trust.active
}

// CertificateUnder returns this node's certificate as signed by the CA whose fingerprint
// starts with prefix, or by the active CA if none matches. This lets a client that missed a
// CA rotation still verify the node with the old CA.
func (id *Identity) CertificateUnder(prefix string) tls.Certificate {
	id.trust.mu.Lock()
	held := id.trust.all
	id.trust.mu.Unlock()
	for _, a := range held {
		if len(prefix) >= prefixLen && strings.HasPrefix(a.fingerprint(), strings.ToLower(prefix)) {
			return id.chainUnder(id.current(), a)
		}
	}
	return id.Certificate()
}

func (id *Identity) chain(p pair) tls.Certificate { return id.chainUnder(p, id.activeCA()) }

// chainUnder returns the TLS certificate chain for key pair p, signed by ca. If another CA
// signed p's certificate, the certificate is reissued with the same expiry.
func (id *Identity) chainUnder(p pair, ca authority) tls.Certificate {
	leaf := id.leafUnder(p, ca)
	return tls.Certificate{Certificate: [][]byte{leaf.Raw, ca.cert.Raw}, PrivateKey: crypto.Signer(p.key), Leaf: leaf}
}

func (id *Identity) leafUnder(p pair, a authority) *x509.Certificate {
	id.trust.mu.Lock()
	defer id.trust.mu.Unlock()
	sum := sha256.Sum256(p.leaf.Raw)
	cacheKey := a.fingerprint() + hex.EncodeToString(sum[:])
	if leaf := id.trust.leaves[cacheKey]; leaf != nil {
		return leaf
	}
	leaf := p.leaf
	if leaf.CheckSignatureFrom(a.cert) != nil {
		reissued, err := signUnder(a, id.Cluster, p.key.Public().(ed25519.PublicKey), id.Name, leaf.NotBefore, leaf.NotAfter)
		if err != nil {
			return leaf // the peer will report the verification error
		}
		leaf = reissued
	}
	if id.trust.leaves == nil || len(id.trust.leaves) >= maxLeaves {
		id.trust.leaves = map[string]*x509.Certificate{}
	}
	id.trust.leaves[cacheKey] = leaf
	return leaf
}

// signUnder issues a node certificate that expires no later than its CA.
func signUnder(a authority, cluster string, key ed25519.PublicKey, name string, from, end time.Time) (*x509.Certificate, error) {
	if a.key == nil {
		return nil, errors.New("this node does not have the CA key")
	}
	if end.After(a.cert.NotAfter) {
		end = a.cert.NotAfter
	}
	template := &x509.Certificate{
		SerialNumber: serial(key, name+from.Add(skew).String()),
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    from,
		NotAfter:     end,
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		DNSNames:     []string{ServerName, "*." + ServerName},
		URIs:         []*url.URL{{Scheme: scheme, Host: cluster, Path: "/node/" + name}},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key, a.key)
	if err != nil {
		return nil, fmt.Errorf("cannot sign a certificate for node %s: %w", name, err)
	}
	return x509.ParseCertificate(der)
}

// Authority returns the SHA-256 of the active CA certificate.
func (id *Identity) Authority() [sha256.Size]byte { return sha256.Sum256(id.activeCA().cert.Raw) }

// HasAuthority reports whether this node has the CA whose certificate has the given
// SHA-256.
func (id *Identity) HasAuthority(sum [sha256.Size]byte) bool {
	id.trust.mu.Lock()
	held := id.trust.all
	id.trust.mu.Unlock()
	return slices.ContainsFunc(held, func(a authority) bool { return sha256.Sum256(a.cert.Raw) == sum })
}

// AuthorityCertificate returns the active CA certificate in DER form.
func (id *Identity) AuthorityCertificate() []byte { return id.activeCA().cert.Raw }

// Root is a cluster's CA certificate and key. A backup must contain it so that clients and
// signed exports recognize the restored cluster.
type Root struct {
	Cluster     string `json:"cluster"`
	Certificate []byte `json:"certificate"` // DER
	Key         []byte `json:"key"`         // PKCS #8
	// SettingsKey decrypts the secrets among the settings in the backup.
	SettingsKey []byte `json:"settings_key,omitempty"`
}

// Root returns the cluster's active CA.
func (id *Identity) Root() (Root, error) {
	used := id.activeCA()
	key, err := x509.MarshalPKCS8PrivateKey(used.key)
	if err != nil {
		return Root{}, fmt.Errorf("cannot encode the CA key: %w", err)
	}
	return Root{id.Cluster, used.cert.Raw, key, id.SettingsKey()}, nil
}

// Refound creates the first node of a restored cluster, keeping the cluster's CA. The node
// key and shared secrets are new, so old nodes and sessions have no access.
func Refound(r Root, name string) (*Identity, error) {
	ca, err := x509.ParseCertificate(r.Certificate)
	if err != nil {
		return nil, fmt.Errorf("cannot parse the cluster's CA certificate: %w", err)
	}
	caKey, err := parseKey(r.Key)
	if err != nil {
		return nil, err
	}
	if err := fax.CheckName("node", name); err != nil {
		return nil, err
	}
	if len(ca.URIs) != 1 || ca.URIs[0].Scheme != scheme || ca.URIs[0].Host != r.Cluster || r.Cluster == "" {
		return nil, errors.New("CA certificate does not belong to the cluster in the backup")
	}
	id := &Identity{Cluster: r.Cluster, Name: name, GossipKey: random(keyLen), SessionKey: random(keyLen), settingsKey: r.SettingsKey, ca: ca, caKey: caKey}
	if id.own, err = id.newPair(time.Now()); err != nil {
		return nil, err
	}
	return id, id.check()
}
