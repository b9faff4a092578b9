package home

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
)

// rotationsFile maps each former CA fingerprint to its successor, so that receipts still
// verify after a key rotation.
const rotationsFile = "former-authorities.json"

// recordRotation records that a cluster replaced its CA. The caller must have verified the
// change.
func (p Profile) recordRotation(oldFingerprint, newFingerprint string) error {
	former, err := p.rotations()
	if err != nil || former[oldFingerprint] == newFingerprint || oldFingerprint == "" || len(former) >= MaxKnown {
		return err
	}
	former[oldFingerprint] = newFingerprint
	return p.Write(rotationsFile, former)
}

func (p Profile) rotations() (map[string]string, error) {
	former := map[string]string{}
	if err := p.Read(rotationsFile, &former); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return former, nil
}

// KnownBy returns a saved server whose cluster has, or once had, the CA with this fingerprint.
// If several match it returns the alphabetically first, and if none, "". rotated is true if the
// cluster has since replaced that CA.
func (p Profile) KnownBy(fingerprint string) (server string, rotated bool, err error) {
	known, err := p.Known()
	if err != nil {
		return "", false, err
	}
	former, err := p.rotations()
	if err != nil {
		return "", false, err
	}
	for i := range len(former) + 1 { // bounded, in case the file has a cycle
		for _, server := range slices.Sorted(maps.Keys(known)) {
			if known[server] == fingerprint {
				return server, i > 0, nil
			}
		}
		if fingerprint = former[fingerprint]; fingerprint == "" {
			break
		}
	}
	return "", false, nil
}
