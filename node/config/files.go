package config

import (
	"bufio"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
)

// maxSecret is the maximum length of the line with a secret, in bytes. Microsoft's tokens are long.
const maxSecret = 32 << 10

// path returns the path of a file that the settings name.
func (m Machine) path(name string) string { return settings.Locate(m.Folder, name) }

// firstLine returns the secret in a file.
func firstLine(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close() // read-only
	line, err := bufio.NewReaderSize(f, maxSecret).ReadSlice('\n')
	if secret := codepage.DecodeLine(string(line)); secret != "" && (err == nil || errors.Is(err, io.EOF)) {
		return secret, nil
	}
	return "", fmt.Errorf("the first line of %s is empty, too long or unreadable", path)
}

// readSecret returns a secret that is given as a value or in a file.
func (m Machine) readSecret(values *settings.Values, section, key string) (string, error) {
	value, file := values.Secret(section, key)
	if file == "" {
		return value, nil
	}
	value, err := firstLine(m.path(file))
	if err != nil {
		return "", fmt.Errorf("[%s] %sFILE: %w", section, key, err)
	}
	return value, nil
}

// readAuthority returns the certificates of a section's AUTHORITY or AUTHORITYPEM, or nil if it has neither.
func (m Machine) readAuthority(values *settings.Values, section string) (_ *x509.CertPool, err error) {
	name, pem := values.Text(section, "AUTHORITY"), []byte(values.Text(section, "AUTHORITYPEM"))
	if name != "" {
		if pem, err = os.ReadFile(m.path(name)); err != nil {
			return nil, fmt.Errorf("[%s] AUTHORITY: %w", section, err)
		}
	} else if len(pem) == 0 {
		return nil, nil
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(settings.DERToPEM(pem)) {
		return nil, fmt.Errorf("[%s] AUTHORITY: %s has no PEM certificate", section, name)
	}
	return roots, nil
}

// expiries returns node.Config.Expiries for the secrets and certificates in use, except the web server's.
func (m Machine) expiries(values *settings.Values) func(node string, now time.Time) map[string]string {
	inFile := func(user, name string) expiry.Credential {
		text, _ := os.ReadFile(m.path(name)) // if one is named, unreadableFiles reports the error
		return expiry.Certificate(user, string(settings.DERToPEM(text)), name)
	}
	var all []expiry.Credential
	unused := unusedSections(values)
	for _, s := range values.All() {
		switch secret, isDate := strings.CutSuffix(s.Name(), settings.ExpirySuffix); {
		case s.Value == "" || unused[s.Section]:
		case isDate:
			all = append(all, expiry.Secret(secret, s.Value))
		case s.Key == "AUTHORITY":
			all = append(all, inFile(s.Section, s.Value))
		case s.Key == "AUTHORITYPEM" && values.Text(s.Section, "AUTHORITY") == "":
			all = append(all, expiry.Certificate(s.Section, s.Value, ""))
		case s.Key == "CERTIFICATE" && strings.HasPrefix(s.Section, "LINE"):
			all = append(all, inFile(s.Name(), s.Value))
		}
	}
	return func(node string, now time.Time) map[string]string { // the mail port reads its certificate at each use
		mail := inFile("MAIL.CERTIFICATE", values.Text("MAIL", "CERTIFICATE"))
		return expiry.Warnings(append(slices.Clip(all), mail), node, now)
	}
}

func unusedSections(values *settings.Values) map[string]bool {
	return map[string]bool{
		"OIDC":        values.OIDC().Issuer == "",
		"OBJECTSTORE": values.Text("OBJECTSTORE", "URL") == "",
		"DIRECTORY":   values.Server().Directory.Address == "" && values.DirectorySearch().SignOn == "",
	}
}

// readAtEachUse reports whether a section's component reads its files itself, and reports their faults.
func readAtEachUse(section string) bool { return section == "BACKUP" || section == "WEB" }

// unreadableFiles returns, by section, an error for the files that cannot be opened. It omits
// sections that are turned off, and those of readAtEachUse.
func (m Machine) unreadableFiles(values *settings.Values) map[string]error {
	unused := unusedSections(values)
	faults := map[string]error{}
	for _, named := range values.Files() {
		if f, err := os.Open(m.path(named.Name)); err == nil {
			f.Close() // read-only
		} else if !unused[named.Section] && !readAtEachUse(named.Section) {
			faults[named.Section] = errors.Join(faults[named.Section], fmt.Errorf("[%s] %s: %w", named.Section, named.Key, err))
		}
	}
	return faults
}

// tokenFile is the path of the file that holds the OAuth2 refresh token.
type tokenFile string

func (f tokenFile) Load() string {
	token, _ := firstLine(string(f)) // after an error, the token in memory stays in use
	return token
}

// Save overwrites the file in place, so that it keeps its owner and is never empty.
func (f tokenFile) Save(token string) {
	file, err := os.OpenFile(string(f), os.O_WRONLY, 0)
	if err == nil {
		_, err = file.WriteString(token + "\n")
		err = cmp.Or(err, file.Truncate(int64(len(token)+1)), file.Sync(), file.Close())
	}
	if err != nil {
		slog.Warn("cannot save the new OAuth2 refresh token; make [MAIL] OAUTHREFRESHFILE writable, or mail may fail after a restart", "err", err)
	}
}
