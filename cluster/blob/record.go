package blob

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
)

// record is an entry of a journal file:
//
//	CRC-32C of the rest u32 · length of the file u32 · 1 if encrypted, else 0 · hash, 32 bytes · file
//
// The file is the document exactly as it is stored under its name. Later versions of the record must use
// higher values in place of 0 and 1.
type record []byte

// Offsets in a record.
const (
	recordLength = 4
	recordSealed = 8
	recordHash   = 9
	recordFile   = 41
)

// maxRecord is well above the record of the longest short document. It bounds the search after damage.
const maxRecord = 1 << 20

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (r record) sealed() bool { return r[recordSealed] == 1 }
func (r record) hash() string { return hex.EncodeToString(r[recordHash:recordFile]) }
func (r record) file() []byte { return r[recordFile:] }

// newRecord returns the record of a document, in buf if it fits.
func (s *Store) newRecord(buf []byte, hash string, content []byte) (record, error) {
	head := append(append(buf[:0], make([]byte, recordSealed)...), b2i(s.cfg.Seal))
	head, err := hex.AppendDecode(head, []byte(hash))
	if err != nil {
		return nil, ErrBadHash
	}
	out := bytes.NewBuffer(head)
	if !s.cfg.Seal {
		out.Write(content)
	} else if err := s.cfg.Key.sealAll(out, content); err != nil {
		return nil, err
	}
	r := record(out.Bytes())
	binary.BigEndian.PutUint32(r[recordLength:], uint32(len(r.file())))
	binary.BigEndian.PutUint32(r, crc32.Checksum(r[recordLength:], castagnoli))
	return r, nil
}

// parseRecords returns the intact records of a journal file. Each stands alone, so damage costs
// only the records that it touches.
func parseRecords(data []byte) (records []record) {
	for len(data) >= recordFile {
		size := recordFile + int64(binary.BigEndian.Uint32(data[recordLength:]))
		if size > min(int64(len(data)), maxRecord) || binary.BigEndian.Uint32(data) != crc32.Checksum(data[recordLength:size], castagnoli) {
			data = data[1:]
			continue
		}
		records, data = append(records, data[:size]), data[size:]
	}
	return records
}
