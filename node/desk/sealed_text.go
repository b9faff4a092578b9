package desk

import "fmt"

// SealText encrypts text so that only the caller's account can read it, at any node. The web client puts the
// result into addresses, which browsers and proxies keep.
func (v *Visit) SealText(text string) (string, error) {
	owner, err := v.textOwner()
	if err != nil {
		return "", err
	}
	return v.desk.tokens.SealText(owner, text)
}

// OpenText is the inverse of SealText.
func (v *Visit) OpenText(sealed string) (string, error) {
	owner, err := v.textOwner()
	if err != nil {
		return "", err
	}
	return v.desk.tokens.OpenText(owner, sealed)
}

// textOwner tells the caller's account from a later one of the same name.
func (v *Visit) textOwner() (string, error) {
	a, err := v.Account()
	return fmt.Sprint(a.Born, " ", a.Name), err
}
