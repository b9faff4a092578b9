package directory

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"
)

// fileTimeToUnix is the number of seconds from 1601, where Active Directory's times begin, to 1970.
const fileTimeToUnix = 11_644_473_600

// Server identifies the server at the other end of c, by its address and certificate. The
// certificate tells apart the domain controllers that share one host name.
func (c *Conn) Server() string {
	sum := sha256.Sum256(c.Certificate().Raw)
	return fmt.Sprintf("%s %x", strings.ToLower(c.source.addr), sum[:4])
}

// Certificate returns the certificate of the server at the other end of c.
func (c *Conn) Certificate() *x509.Certificate {
	state, _ := c.servers[c.source.endpoint].TLSConnectionState() // Connect always uses TLS
	return state.PeerCertificates[0]
}

// stamp returns the time of the entry's last change in Unix microseconds, as every server that has
// replicated the change reports it. It returns 0 if the server reveals no such time.
func (e entry) stamp() int64 {
	if e.inActiveDirectory() {
		// Active Directory sets modifyTimestamp when a change arrives, not when it was made.
		return metadataStamp(e.GetEqualFoldRawAttributeValue("replPropertyMetaData"))
	}
	changed, _, _ := strings.Cut(e.value("entryCSN"), "#")
	for _, text := range []string{changed, e.value("modifyTimestamp")} {
		if t, err := time.Parse("20060102150405Z0700", text); err == nil {
			return t.UnixMicro()
		}
	}
	return 0
}

// stampedAttributes are the Active Directory IDs of the attributes that a Person depends on.
var stampedAttributes = []uint32{
	0x000017, // facsimileTelephoneNumber
	0x02000d, // displayName
	0x090001, // name, which a move also updates
	0x090008, // userAccountControl
	0x090060, // pwdLastSet
	0x09009f, // accountExpires
	0x0900dd, // sAMAccountName
	0x150003, // mail
}

// metadataStamp returns the latest originating change of stampedAttributes in a value of
// replPropertyMetaData, or 0. After its header, the value has one little-endian record per
// attribute, which begins with the ID, a version and the time in seconds.
func metadataStamp(data []byte) (stamp int64) {
	const headerSize, recordSize = 16, 48
	if len(data) < headerSize || binary.LittleEndian.Uint32(data) != 1 || (len(data)-headerSize)%recordSize != 0 {
		return 0
	}
	for record := range slices.Chunk(data[headerSize:], recordSize) {
		if slices.Contains(stampedAttributes, binary.LittleEndian.Uint32(record)) {
			stamp = max(stamp, (int64(binary.LittleEndian.Uint64(record[8:]))-fileTimeToUnix)*1e6)
		}
	}
	return stamp
}
