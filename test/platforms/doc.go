// Package platforms holds the test that the source is right for every platform of a
// release, and not only for that of this machine.
//
// It checks types as the compiler does, but makes no machine code: that would take minutes
// for each platform. .ci/build and packaging/build make the programs.
package platforms
