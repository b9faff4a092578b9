package clientconfig

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// SettingsReader returns a function that reads CLIENTSETTINGS.TXT from dir on every call,
// so that edits need no restart. While the file is invalid, the function returns the locked
// settings of the last valid version, so that a typo does not unlock them.
func SettingsReader(dir string, log *slog.Logger) func() []fax.Shipped {
	path := filepath.Join(dir, settings.ShippedFile)
	var mu sync.Mutex
	var locks policy.Rules
	var logged string
	var parsed []byte        // the file's content at the last call, if it was valid
	var result []fax.Shipped // for parsed
	return func() []fax.Shipped {
		data, err := readSettings(path)
		mu.Lock()
		defer mu.Unlock()
		if err == nil && parsed != nil && bytes.Equal(data, parsed) { // parsing costs a fifth of a login
			return slices.Clone(result)
		}
		var f *settings.File
		var rules policy.Rules
		parsed = nil
		if err == nil {
			f, err = settings.Parse(path, data)
		}
		if err == nil {
			rules, _, err = policy.ParseShipped(f)
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) {
			locks, logged, parsed, result = rules.ClientLocks(), "", data, rules.Shipped()
			return slices.Clone(result)
		}
		if logged != err.Error() {
			logged = err.Error()
			log.Error("invalid client settings file; until it is fixed, only the settings that it locked before still apply; run faxmeshd config check", "err", err)
		}
		return locks.Shipped()
	}
}

// readSettings returns the content of a settings file, or enough of it for settings.Parse to
// report that it is too long.
func readSettings(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, settings.MaxFile+1))
}
