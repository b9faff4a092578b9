package home

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
)

// cursorFile stores the last event delivered to each API token, keyed by the token's
// SHA-256.
const cursorFile = "heard.json"

// maxCursors limits the tokens in cursorFile. Exceeding it clears the file.
const maxCursors = 1000

func cursorKey(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// TokenCursor returns the sequence number of the last event shown with an API token, or nil.
func (p Profile) TokenCursor(token string) (*uint64, error) {
	all := map[string]uint64{}
	if err := p.Read(cursorFile, &all); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if seen, ok := all[cursorKey(token)]; ok {
		return &seen, nil
	}
	return nil, nil
}

// SaveTokenCursor saves the sequence number of the last event shown with an API token.
func (p Profile) SaveTokenCursor(token string, lastSeq uint64) error {
	all := map[string]uint64{}
	if err := p.Read(cursorFile, &all); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	key := cursorKey(token)
	old, known := all[key]
	if known && old >= lastSeq {
		return nil
	}
	if !known && len(all) >= maxCursors {
		clear(all)
	}
	all[key] = lastSeq
	return p.Write(cursorFile, all)
}
