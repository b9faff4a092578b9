//go:build !unix || aix || solaris

package archive

import "os"

func locked(*os.File) bool { return false }
