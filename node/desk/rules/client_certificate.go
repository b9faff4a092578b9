package rules

import (
	"crypto/tls"
	"encoding/pem"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const maxKeyPair = 12 << 10 // bytes

// addKeyPair gives t the client certificate and the key in keyPair, or those of old if that is nil.
func (r Rules) addKeyPair(t *ledger.FilingDestination, old ledger.FilingDestination, keyPair *string) error {
	usesTLS := t.Kind == fax.KindWebhook || t.Kind == fax.KindHL7 && t.UsesTLS()
	switch {
	case keyPair == nil && usesTLS:
		t.ClientCertificate, t.SealedKeyPair = old.ClientCertificate, old.SealedKeyPair
		return nil
	case keyPair == nil || *keyPair == "":
		return nil
	case !usesTLS:
		return fax.Errorf(fax.Invalid, "a client certificate needs a webhook, or HL7 with TLS")
	case r.cfg.Settings == nil:
		return fax.Errorf(fax.Unsupported, "this node has no store for settings")
	}
	pair, err := tls.X509KeyPair([]byte(*keyPair), []byte(*keyPair))
	if err != nil || len(*keyPair) > maxKeyPair {
		return fax.Errorf(fax.Invalid, "give the client certificate and its own unencrypted private key in PEM, in at most %d bytes", maxKeyPair)
	}
	t.ClientCertificate = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]}))
	t.SealedKeyPair = r.cfg.Settings.Seal(*keyPair, t.KeyPairBinding())
	return nil
}
