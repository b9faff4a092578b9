package home

import (
	"encoding/hex"
	"os/exec"
	"strings"
)

// keychain is the user's login keychain, accessed with security(1). Names and passwords are
// hex-encoded, so they need no quoting and round-trip exactly.
type keychain struct{ program string }

func systemKeyring() keyring {
	program, err := exec.LookPath("security")
	if err != nil {
		return nil
	}
	return keychain{program}
}

func (keychain) name() string { return "your keychain" }

func (k keychain) get(key string) (string, error) {
	answer, err := runKeyring("", k.program, "find-generic-password", "-s", Program, "-a", hex.EncodeToString([]byte(key)), "-w")
	if err != nil {
		return "", err
	}
	password, err := hex.DecodeString(strings.TrimSpace(answer))
	return string(password), err
}

// set passes the password on standard input, because other users can see arguments.
func (k keychain) set(key, password string) error {
	_, err := runKeyring("add-generic-password -U -s "+Program+" -a "+hex.EncodeToString([]byte(key))+
		" -w "+hex.EncodeToString([]byte(password))+"\n", k.program, "-i")
	return err
}

func (k keychain) drop(key string) error {
	_, err := runKeyring("", k.program, "delete-generic-password", "-s", Program, "-a", hex.EncodeToString([]byte(key)))
	return err
}
