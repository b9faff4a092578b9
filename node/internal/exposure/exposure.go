// Package exposure lists the secrets that a stolen node exposes, and how each is changed. It never reads their values.
package exposure

import (
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/shell"
)

var (
	setting         = fax.DeclareMessage("secret-setting", "Setting %s")
	signingSecret   = fax.DeclareMessage("secret-signing", "Signing secret of %s")
	header          = fax.DeclareMessage("secret-header", "Header %s of %s")
	keyPair         = fax.DeclareMessage("secret-key-pair", "Client certificate and key of %s")
	clientSecret    = fax.DeclareMessage("secret-client", "OAuth client secret of %s")
	passwords       = fax.DeclareMessage("secret-passwords", "Local passwords, as hashes that can be cracked: %s")
	factors         = fax.DeclareMessage("secret-factors", "Second factors: %s")
	printers        = fax.DeclareMessage("secret-printers", "Personal printer addresses: %s")
	cachedPasswords = fax.DeclareMessage("secret-cached", "Directory passwords, as hashes that can be cracked: %s. Change them in the directory.")
	apiTokens       = fax.DeclareMessage("secret-tokens", "API tokens, as hashes that reveal nothing: %s. Revoke any that you do not recognize.")
	ownFiles        = fax.DeclareMessage("secret-files", "Passwords, PINs and keys in the server's own files, which the cluster cannot list")
)

// List returns the secrets that the cluster stores now. Every node has them all, with the key that decrypts them.
func List(l *ledger.Ledger) ([]fax.SecretName, error) {
	var all list
	if err := errors.Join(all.addSettings(l), all.addWebhooks(l), all.addDestinations(l), all.addAccounts(l)); err != nil {
		return nil, err
	}
	return append(all, fax.SecretName{What: ownFiles.With()}), nil
}

type list []fax.SecretName

func (all *list) addIf(exists bool, what *fax.Message, command string) {
	if exists {
		*all = append(*all, fax.SecretName{What: what, Command: command})
	}
}

func (all *list) addSettings(l *ledger.Ledger) error {
	values, _, err := l.NodeSettings()
	for _, v := range values {
		name, command := v.Name, "faxmesh admin setting set "
		switch {
		case v.Node != "":
			name += " (" + v.Node + ")"
			command += "--node " + shell.Word(v.Node) + " "
		case v.Site != "":
			site := l.SiteName(v.Site)
			name += " (" + site + ")"
			command += "--site " + shell.Word(site) + " "
		}
		all.addIf(v.Secret, setting.With(name), command+v.Name)
	}
	return err
}

func (all *list) addWebhooks(l *ledger.Ledger) error {
	webhooks, err := l.Destinations()
	for _, w := range webhooks {
		name := shell.Word(w.Name)
		all.addIf(true, signingSecret.With(w.Name), "faxmesh admin webhook rotate "+name)
		all.addIf(w.HeaderName != "", header.With(w.HeaderName, w.Name), "faxmesh admin webhook header "+name+" --header-file FILE")
	}
	return err
}

func (all *list) addDestinations(l *ledger.Ledger) error {
	destinations, errList := l.FilingDestinations("")
	lookups, errLookups := l.FilingLookups()
	for _, listed := range destinations {
		d, err := l.FilingDestination(listed.Name)
		if err != nil {
			return err
		}
		set := "faxmesh admin destination set " + shell.Word(d.Name)
		all.addIf(d.Secret != "", signingSecret.With(d.Name), set+" --new-secret")
		all.addIf(len(d.SealedHeader) > 0, header.With(d.HeaderName, d.Name), set+" --header-file FILE")
		all.addIf(len(d.SealedKeyPair) > 0, keyPair.With(d.Name), set+" --client-cert-file FILE")

		lookup, set := lookups[d.Name], "faxmesh admin destination lookup "+shell.Word(d.Name)
		all.addIf(len(lookup.SealedHeader) > 0, header.With(lookup.HeaderName, d.Name), set+" --header-file FILE")
		all.addIf(len(lookup.SealedSecret) > 0, clientSecret.With(d.Name), set+" --secret-file FILE")
	}
	return errors.Join(errList, errLookups)
}

func (all *list) addAccounts(l *ledger.Ledger) error {
	const expire = "faxmeshd expire-passwords"
	n, err := l.CountCredentials()
	all.addIf(n.Passwords > 0, passwords.With(n.Passwords), expire)
	all.addIf(n.Factors > 0, factors.With(n.Factors), expire)
	all.addIf(n.Printers > 0, printers.With(n.Printers), expire+" --revoke-tokens")
	all.addIf(n.CachedPasswords > 0, cachedPasswords.With(n.CachedPasswords), "")
	all.addIf(n.APITokens > 0, apiTokens.With(n.APITokens), "")
	return err
}
