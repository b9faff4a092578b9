package home

import (
	"errors"
	"fmt"
	"io/fs"
	"unsafe"

	"golang.org/x/sys/windows"
)

// checkPrivate always succeeds: only the user's Windows account can decrypt the file.
func checkPrivate(fs.FileInfo) error { return nil }

// encrypt encrypts plaintext for the user's Windows account (DPAPI) and names the method, for
// display. Both results are empty on failure.
func encrypt(plaintext []byte) (sealed []byte, method string) {
	out, err := protect(plaintext, windows.CryptProtectData)
	if err != nil {
		return nil, ""
	}
	return out, "encrypted by Windows for your account"
}

func decrypt(data []byte) ([]byte, error) {
	out, err := protect(data, func(in *windows.DataBlob, _ *uint16, entropy *windows.DataBlob, reserved uintptr, prompt *windows.CryptProtectPromptStruct, flags uint32, out *windows.DataBlob) error {
		return windows.CryptUnprotectData(in, nil, entropy, reserved, prompt, flags, out)
	})
	if err != nil {
		return nil, fmt.Errorf("cannot decrypt the saved password: %w; log in with your password again", err)
	}
	return out, nil
}

func protect(data []byte, do func(*windows.DataBlob, *uint16, *windows.DataBlob, uintptr, *windows.CryptProtectPromptStruct, uint32, *windows.DataBlob) error) ([]byte, error) {
	if len(data) == 0 {
		return nil, errors.New("no data to encrypt")
	}
	in := windows.DataBlob{Size: uint32(len(data)), Data: &data[0]}
	var out windows.DataBlob
	if err := do(&in, nil, nil, 0, nil, windows.CRYPTPROTECT_UI_FORBIDDEN, &out); err != nil {
		return nil, err
	}
	defer windows.LocalFree(windows.Handle(unsafe.Pointer(out.Data))) // the error is irrelevant
	return append([]byte(nil), unsafe.Slice(out.Data, out.Size)...), nil
}
