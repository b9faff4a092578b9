package home

import (
	"errors"
	"os/exec"
)

// secretService is the desktop's Secret Service (GNOME Keyring, KWallet), accessed with
// libsecret's secret-tool.
type secretService struct{ program string }

func systemKeyring() keyring {
	program, err := exec.LookPath("secret-tool")
	if err != nil {
		return nil
	}
	return secretService{program}
}

func (secretService) name() string { return "the system's keyring" }

func (s secretService) get(key string) (string, error) {
	password, err := runKeyring("", s.program, "lookup", "service", Program, "login", key)
	if err == nil && password == "" {
		err = errors.New("no password is stored in the keyring")
	}
	return password, err
}

func (s secretService) set(key, password string) error {
	_, err := runKeyring(password, s.program, "store", "--label", "faxmesh: "+key, "service", Program, "login", key)
	return err
}

func (s secretService) drop(key string) error {
	_, err := runKeyring("", s.program, "clear", "service", Program, "login", key)
	return err
}
