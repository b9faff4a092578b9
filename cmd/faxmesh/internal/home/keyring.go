package home

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// keyring is the operating system's password store.
type keyring interface {
	name() string // for messages
	get(key string) (password string, err error)
	set(key, password string) error
	drop(key string) error
}

// savedPassword is a password saved because of the SAVEWINDOWSPW setting. It is either in
// the system keyring, encrypted by the system, or plain text.
type savedPassword struct {
	Ring     bool   `json:"ring,omitempty"`
	Sealed   []byte `json:"sealed,omitempty"`
	Password string `json:"password,omitempty"`
}

// SavePassword saves a password and returns, for display, where it was stored.
func (p Profile) SavePassword(account, server, password string) (where string, err error) {
	key := passwordKey(account, server)
	if err := p.DropPassword(); err != nil { // only one password is saved at a time
		return "", err
	}
	stored := savedPassword{Password: password}
	where = p.Path(passwordFile) + ", which only you can read"
	if r := systemKeyring(); r != nil {
		err := r.set(key, password)
		if err == nil {
			var back string
			if back, err = r.get(key); err == nil && back != password {
				err = errors.New("the keyring returned a different password than the one just saved")
			}
		}
		if err == nil {
			stored, where = savedPassword{Ring: true}, r.name()
		} else {
			where += fmt.Sprintf(" (could not use %s: %v)", r.name(), err)
		}
	} else if sealed, by := encrypt([]byte(password)); by != "" {
		stored, where = savedPassword{Sealed: sealed}, p.Path(passwordFile)+", "+by
	} else {
		where += " (this system has no keyring)"
	}
	return where, p.Write(passwordFile, map[string]savedPassword{key: stored})
}

// Password returns the saved password for account at server, or "".
func (p Profile) Password(account, server string) (string, error) {
	saved, err := p.passwords()
	if err != nil {
		return "", err
	}
	key := passwordKey(account, server)
	switch stored := saved[key]; {
	case stored.Ring:
		r := systemKeyring()
		if r == nil {
			return "", errors.New("the keyring that held your password is unavailable; log in with your password again")
		}
		password, err := r.get(key)
		if err != nil {
			return "", fmt.Errorf("cannot read your password from %s: %w", r.name(), err)
		}
		return password, nil
	case stored.Sealed != nil:
		password, err := decrypt(stored.Sealed)
		return string(password), err
	default:
		return stored.Password, nil
	}
}

// passwords reads the password file. It fails if other users could have read the file.
func (p Profile) passwords() (map[string]savedPassword, error) {
	saved := map[string]savedPassword{}
	info, err := os.Stat(p.Path(passwordFile))
	if errors.Is(err, fs.ErrNotExist) {
		return saved, nil
	}
	if err == nil {
		err = checkPrivate(info)
	}
	if err != nil {
		return nil, fmt.Errorf("ignoring %s: %w; delete it, change your password if the file held it, and log in again", p.Path(passwordFile), err)
	}
	return saved, p.Read(passwordFile, &saved)
}

func (p Profile) DropPassword() error {
	saved := map[string]savedPassword{}
	if err := p.Read(passwordFile, &saved); err == nil { // a corrupt file is just removed
		if r := systemKeyring(); r != nil {
			for key, stored := range saved {
				if stored.Ring {
					_ = r.drop(key) // the entry may be gone, or the keyring locked
				}
			}
		}
	}
	return p.Remove(passwordFile)
}

func passwordKey(account, server string) string { return fax.Fold(account) + "@" + server }
