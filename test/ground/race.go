//go:build race

package ground

const race = true
