package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/vmihailenco/msgpack/v5"
)

// MaxCommand is the maximum length of an encoded command in bytes, which keeps Raft entries
// small. The largest command that a user can cause, an assignment to fax.MaxAssign
// accounts, is far smaller.
const MaxCommand = 32 << 10

// ErrUnknownCommand is returned for an unknown command number, which means that a newer
// release wrote the log.
var ErrUnknownCommand = errors.New("the log holds a command that this program does not know; upgrade it")

// decoders maps command numbers to decoders. It is append-only.
var decoders = [...]func([]byte) (Command, error){
	1:   decodeAs[AddAccount],
	2:   decodeAs[SetPassword],
	3:   decodeAs[SetRights],
	4:   decodeAs[DropAccount],
	5:   decodeAs[PutNode],
	6:   decodeAs[DropNode],
	7:   decodeAs[PutToken],
	8:   decodeAs[SpendToken],
	9:   decodeAs[PutDialRule],
	10:  decodeAs[DropDialRule],
	11:  decodeAs[PutRoute],
	12:  decodeAs[Submit],
	13:  decodeAs[Assign],
	14:  decodeAs[Progress],
	15:  decodeAs[Finish],
	16:  decodeAs[Direct],
	17:  decodeAs[Receive],
	18:  decodeAs[AssignFax],
	19:  decodeAs[Note],
	20:  decodeAs[EndSession],
	21:  decodeAs[Import],
	22:  decodeAs[Ashore],
	23:  decodeAs[Recover],
	24:  decodeAs[Rebuild],
	25:  decodeAs[Once],
	26:  decodeAs[TurnKeys],
	27:  decodeAs[TakeBack],
	28:  decodeAs[TakeSeat],
	29:  decodeAs[LeaveSeat],
	30:  decodeAs[Visit],
	31:  decodeAs[PutGroup],
	32:  decodeAs[DropGroup],
	33:  decodeAs[SetGroups],
	34:  decodeAs[PutDepartment],
	35:  decodeAs[DropDepartment],
	36:  decodeAs[PutBook],
	37:  decodeAs[DropBook],
	38:  decodeAs[TurnTrust],
	39:  decodeAs[EndTokens],
	40:  decodeAs[SetPasswordRules],
	41:  decodeAs[PutAPIToken],
	42:  decodeAs[DropAPIToken],
	43:  decodeAs[UseAPIToken],
	44:  decodeAs[Answer],
	45:  decodeAs[Message],
	46:  decodeAs[MarkFax],
	47:  decodeAs[WithdrawFax],
	48:  decodeAs[CommentFax],
	49:  decodeAs[GiveUp],
	50:  decodeAs[RevokeToken],
	51:  decodeAs[DeleteFax],
	52:  decodeAs[Printed],
	53:  decodeAs[PutComment],
	54:  decodeAs[EraseFax],
	55:  decodeAs[BlockNumber],
	56:  decodeAs[UnblockNumber],
	57:  decodeAs[Resend],
	58:  decodeAs[ChangeJob],
	59:  decodeAs[PutSetting],
	60:  decodeAs[PutPlanRule],
	61:  decodeAs[DropPlanRule],
	62:  decodeAs[MovePlanRule],
	63:  decodeAs[Deliver],
	64:  decodeAs[PutOffice],
	65:  decodeAs[Expire],
	68:  decodeAs[SubmitOrder],
	69:  decodeAs[DirectOrder],
	70:  decodeAs[TellSupervisors],
	71:  decodeAs[Learn],
	75:  decodeAs[PutProof],
	90:  decodeAs[PutDestination],
	91:  decodeAs[DropDestination],
	92:  decodeAs[TestDestination],
	93:  decodeAs[NoteDelivery],
	94:  decodeAs[TakeFax],
	100: decodeAs[PutPolicy],
	104: decodeAs[SetAlarm],
	105: decodeAs[AcknowledgeAlarm],

	110: decodeAs[SetRetention],
	111: decodeAs[HoldFax],
	112: decodeAs[Purge],
	115: decodeAs[SetTrunkLines],
	116: decodeAs[HoldTrunk],

	120: decodeAs[Enqueue],
	121: decodeAs[SettleDelivery],
	122: decodeAs[MoveDeliveries],
	123: decodeAs[RepeatDelivery],
	124: decodeAs[CancelDelivery],
	125: decodeAs[MergeQueues],

	126: decodeAs[PutRoutingRule],
	127: decodeAs[MoveRoutingRule],
	128: decodeAs[DropRoutingRule],
	129: decodeAs[RestoreFax],

	130: decodeAs[PutMailAccount],

	137: decodeAs[MoveFaxes],
	138: decodeAs[PassFax],
	142: decodeAs[RotatePages],
	143: decodeAs[SplitFax],
	139: decodeAs[SubmitAll],
	133: decodeAs[PutDraft],
	134: decodeAs[DropDraft],
	135: decodeAs[SetPrinterSecret],
	148: decodeAs[RotateSecret],
	149: decodeAs[ClaimFax],

	165: decodeAs[PutExternalAccount],
	166: decodeAs[CachePassword],
	167: decodeAs[SetDirectoryNode],
	168: decodeAs[LinkAccount],
	169: decodeAs[UnlinkAccount],

	175: decodeAs[SetTOTP],
	176: decodeAs[DropTOTP],
	177: decodeAs[TryCode],
	178: decodeAs[UseCode],

	200: decodeAs[Offline],
	201: decodeAs[DismissConflict],
	202: decodeAs[SkipEventNumbers],
	203: decodeAs[RevokeTokens],

	204: decodeAs[StageOrder],
	205: decodeAs[TitleFax],
	211: decodeAs[SetSignature],
	209: decodeAs[LabelFax],

	206: decodeAs[RecordReading],
	207: decodeAs[ClaimReading],
	208: decodeAs[OfferReading],
	228: decodeAs[ReadExisting],

	222: decodeAs[LinkAnswer],
	223: decodeAs[PutCoverPage],
	224: decodeAs[DropCoverPage],

	214: decodeAs[RecoverWith],
	215: decodeAs[BlockAccount],
	216: decodeAs[Offboard],
	217: decodeAs[NoteSignOn],
	218: decodeAs[EndAccess],
	276: decodeAs[SetFullName],
	293: decodeAs[SetDestinationHeader],

	219: decodeAs[BounceMail],
	220: decodeAs[MergeMail],

	319: decodeAs[ImportFax],
	221: decodeAs[EraseTraces],

	230: decodeAs[ArchiveActivity],
	231: decodeAs[ExpireActivity],
	232: decodeAs[ConfirmMerged],
	233: decodeAs[ExpireTombstones],

	250: decodeAs[HoldInDoubt],
	251: decodeAs[NoteRollback],

	260: decodeAs[RegainDocuments],
	310: decodeAs[ClaimObjects],
	311: decodeAs[MoveObjects],
	265: decodeAs[ChangeSettings],

	290: decodeAs[HandDraft],
	291: decodeAs[RecallDraft],
}

func (AddAccount) number() uint16   { return 1 }
func (SetPassword) number() uint16  { return 2 }
func (SetRights) number() uint16    { return 3 }
func (DropAccount) number() uint16  { return 4 }
func (PutNode) number() uint16      { return 5 }
func (DropNode) number() uint16     { return 6 }
func (PutToken) number() uint16     { return 7 }
func (SpendToken) number() uint16   { return 8 }
func (PutDialRule) number() uint16  { return 9 }
func (DropDialRule) number() uint16 { return 10 }
func (PutRoute) number() uint16     { return 11 }
func (Submit) number() uint16       { return 12 }
func (Assign) number() uint16       { return 13 }
func (Progress) number() uint16     { return 14 }
func (Finish) number() uint16       { return 15 }
func (Direct) number() uint16       { return 16 }
func (Receive) number() uint16      { return 17 }
func (AssignFax) number() uint16    { return 18 }
func (Note) number() uint16         { return 19 }
func (EndSession) number() uint16   { return 20 }
func (Import) number() uint16       { return 21 }
func (Ashore) number() uint16       { return 22 }
func (Recover) number() uint16      { return 23 }
func (Rebuild) number() uint16      { return 24 }
func (Once) number() uint16         { return 25 }
func (TurnKeys) number() uint16     { return 26 }
func (TakeBack) number() uint16     { return 27 }
func (TakeSeat) number() uint16     { return 28 }
func (LeaveSeat) number() uint16    { return 29 }
func (Visit) number() uint16        { return 30 }
func (PutBook) number() uint16      { return 36 }
func (DropBook) number() uint16     { return 37 }
func (TurnTrust) number() uint16    { return 38 }
func (EndTokens) number() uint16    { return 39 }

// Encode encodes a command as its number (two bytes, big-endian) followed by its fields as
// a msgpack map.
func Encode(c Command) ([]byte, error) {
	body, err := marshal(c)
	if err != nil {
		return nil, fmt.Errorf("cannot encode ledger command %d: %w", c.number(), err)
	}
	if limit := sizeLimit(c.number()); 2+len(body) > limit {
		return nil, fmt.Errorf("command %d is %d bytes long; at most %d are allowed", c.number(), 2+len(body), limit)
	}
	return append(binary.BigEndian.AppendUint16(nil, c.number()), body...), nil
}

// Decode is the inverse of Encode. It returns ErrUnknownCommand for an unknown number and
// ignores unknown fields. Its error texts must never change, because Import stores them.
func Decode(data []byte) (Command, error) {
	n, ok := numberOf(data)
	if limit := sizeLimit(n); !ok || len(data) > limit {
		return nil, fmt.Errorf("a command of %d bytes; 2 to %d are allowed", len(data), limit)
	}
	if !known(n) {
		return nil, fmt.Errorf("number %d: %w", n, ErrUnknownCommand)
	}
	c, err := decoders[n](data[2:])
	if err != nil {
		return nil, fmt.Errorf("decode command %d: %w", n, err)
	}
	switch c := c.(type) {
	case Import:
		return c, c.checkKnown()
	case Once:
		return c.decodeInner()
	case Offline:
		return c.decodeInner()
	}
	return c, nil
}

func numberOf(data []byte) (n uint16, ok bool) {
	if len(data) < 2 {
		return 0, false
	}
	return binary.BigEndian.Uint16(data), true
}

func known(n uint16) bool { return int(n) < len(decoders) && decoders[n] != nil }

func decodeAs[C Command](body []byte) (Command, error) {
	var c C
	err := unmarshal(body, &c)
	return c, err
}

func sizeLimit(number uint16) int {
	switch number {
	case Import{}.number(), SubmitOrder{}.number(), StageOrder{}.number(), SubmitAll{}.number():
		return MaxImport
	case Once{}.number():
		return MaxImport + OnceOverhead
	case Offline{}.number():
		return maxOffline
	}
	return MaxCommand
}

// EncodeResult encodes r for the node that proposed the command.
func EncodeResult(r Result) ([]byte, error) { return marshal(r) }

// DecodeResult is the inverse of EncodeResult.
func DecodeResult(data []byte) (Result, error) {
	var r Result
	if err := unmarshal(data, &r); err != nil {
		return Result{}, fmt.Errorf("decode result: %w", err)
	}
	return r, nil
}

// marshal encodes v as msgpack with compact integers. v must not contain maps, so that
// equal values encode to equal bytes on every node.
func marshal(v any) ([]byte, error) {
	buf, enc := encodeBuffers.Get().(*bytes.Buffer), msgpack.GetEncoder()
	defer encodeBuffers.Put(buf)
	defer msgpack.PutEncoder(enc)
	buf.Reset()
	enc.Reset(buf)
	enc.UseCompactInts(true)
	if err := enc.Encode(v); err != nil {
		return nil, err
	}
	return bytes.Clone(buf.Bytes()), nil
}

var encodeBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// unmarshal decodes msgpack and must be used throughout this package. It validates the
// structure first, because the decoder trusts the lengths it reads.
func unmarshal(data []byte, v any) error {
	if err := checkShape(data); err != nil {
		return err
	}
	return msgpack.Unmarshal(data, v)
}

// Limits on one msgpack value.
const (
	maxDepth = 8    // nesting depth
	maxItems = 4096 // total values
)

var errShape = errors.New("not one complete msgpack value within the limits")

// checkShape validates one msgpack value without allocating. It rejects lengths that exceed
// the remaining input, extension types and trailing bytes.
func checkShape(data []byte) error {
	var left [maxDepth + 1]int // values remaining at each depth
	depth, items := 0, 0
	left[0] = 1
	for {
		for left[depth] == 0 {
			if depth == 0 {
				if len(data) != 0 {
					return errShape
				}
				return nil
			}
			depth--
		}
		left[depth]--
		if items++; items > maxItems {
			return errShape
		}
		skip, children, ok := header(data)
		if !ok || skip > len(data) || children > len(data)-skip {
			return errShape
		}
		data = data[skip:]
		if children > 0 {
			if depth++; depth > maxDepth {
				return errShape
			}
			left[depth] = children
		}
	}
}

// header parses the start of a msgpack value. It returns the value's length in bytes,
// excluding nested values, and the number of nested values.
func header(data []byte) (skip, children int, ok bool) {
	if len(data) == 0 {
		return 0, 0, false
	}
	switch c := data[0]; {
	case c <= 0x7f, c >= 0xe0: // fixint
		return 1, 0, true
	case c <= 0x8f: // fixmap
		return 1, 2 * int(c&0x0f), true
	case c <= 0x9f: // fixarray
		return 1, int(c & 0x0f), true
	case c <= 0xbf: // fixstr
		return 1 + int(c&0x1f), 0, true
	case c == 0xc0, c == 0xc2, c == 0xc3: // nil, false, true
		return 1, 0, true
	case c >= 0xc4 && c <= 0xc6: // bin 8, 16, 32
		return sized(data, 1<<(c-0xc4), 1, 0)
	case c == 0xca, c == 0xcb: // float 32, 64
		return 1 + 4<<(c-0xca), 0, true
	case c >= 0xcc && c <= 0xcf: // uint 8…64
		return 1 + 1<<(c-0xcc), 0, true
	case c >= 0xd0 && c <= 0xd3: // int 8…64
		return 1 + 1<<(c-0xd0), 0, true
	case c >= 0xd9 && c <= 0xdb: // str 8, 16, 32
		return sized(data, 1<<(c-0xd9), 1, 0)
	case c == 0xdc, c == 0xdd: // array 16, 32
		return sized(data, 2<<(c-0xdc), 0, 1)
	case c == 0xde, c == 0xdf: // map 16, 32
		return sized(data, 2<<(c-0xde), 0, 2)
	}
	return 0, 0, false // 0xc1, extensions
}

// sized parses the start of a msgpack string, array or map whose length field has width bytes.
// Each element adds elemBytes bytes and elemValues nested values. It returns the size in
// bytes, the number of nested values, and whether the length is valid.
func sized(data []byte, width, elemBytes, elemValues int) (int, int, bool) {
	if len(data) < 1+width {
		return 0, 0, false
	}
	var word [8]byte
	copy(word[8-width:], data[1:1+width])
	n := binary.BigEndian.Uint64(word[:])
	if n > uint64(len(data)) {
		return 0, 0, false
	}
	return 1 + width + int(n)*elemBytes, int(n) * elemValues, true
}
