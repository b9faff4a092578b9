package worker

import (
	"context"
	"encoding/binary"
	"math"
	"reflect"
	"strings"
	"unicode/utf16"

	"github.com/klippa-app/go-pdfium/webassembly/imports"
	"github.com/tetratelabs/wazero/api"
)

// handle is the address of an object of PDFium, or 0.
type handle = uint64

// native calls PDFium directly, for page objects, annotations, characters and bitmaps. go-pdfium makes 13 calls for the box
// of one character, and keeps a new UUID for each object that it returns. The methods panic if PDFium traps;
// see recovered.
type native struct {
	instance  any
	lookup    func(name string) api.Function
	functions map[string]api.Function // each lookup allocates 12 kB
	heap      api.Memory
	out       handle // outSize bytes for output parameters
	stack     [10]uint64
}

const outSize = 4 * 8

// attach directs the calls to an instance of go-pdfium.
func (n *native) attach(instance any) {
	n.instance = instance
	module := imports.NewModule(nil) // for its type, which is internal to go-pdfium
	reflect.ValueOf(&module).Elem().Set(n.field("Module"))
	n.lookup = func(name string) api.Function { return module.ExportedFunction(name).(api.Function) }
	n.functions = map[string]api.Function{}
	n.heap = module.Memory().(api.Memory)
	n.out = n.allocate(outSize)
}

// field returns a field of the instance. go-pdfium does not export its addresses.
func (n *native) field(name string) reflect.Value {
	return reflect.ValueOf(n.instance).Elem().FieldByName(name)
}

// call returns the 32-bit result of a function of PDFium.
func (n *native) call(name string, args ...uint64) uint64 {
	function := n.functions[name]
	if function == nil {
		function = n.lookup(name)
		n.functions[name] = function
	}
	copy(n.stack[:], args)
	if err := function.CallWithStack(context.Background(), n.stack[:]); err != nil {
		panic(err)
	}
	return uint64(uint32(n.stack[0]))
}

// number is like call for a signed result.
func (n *native) number(name string, args ...uint64) int { return int(int32(n.call(name, args...))) }

// real is like call for a C float.
func (n *native) real(name string, args ...uint64) float64 {
	return float64(api.DecodeF32(n.call(name, args...)))
}

// query calls a function whose last count parameters point to 32-bit results, and reports whether it succeeded.
// The results are available from integer and float.
func (n *native) query(name string, count uint64, args ...uint64) bool {
	args = append(n.stack[:0], args...)
	for i := range count {
		args = append(args, n.out+4*i)
	}
	return n.call(name, args...) != 0
}

// data returns the output of a function whose last parameters are a buffer and its length.
func (n *native) data(name string, args ...uint64) []byte {
	size := n.call(name, append(args, 0, 0)...)
	buffer := n.allocate(size + 1)
	defer n.call("free", buffer)
	n.call(name, append(args, buffer, size)...)
	return append([]byte{}, n.view(buffer, int(size))...)
}

// callWith is like call, with further parameters that point to copies of the given strings or slices of numbers.
func (n *native) callWith(name string, args []uint64, values ...any) uint64 {
	for _, value := range values {
		text, ok := value.(string)
		if ok {
			value = []byte(text + "\x00")
		}
		size := binary.Size(value)
		at := n.allocate(uint64(size))
		defer n.call("free", at)
		_, _ = binary.Encode(n.view(at, size), binary.LittleEndian, value) // it fits
		args = append(args, at)
	}
	return n.call(name, args...)
}

// wide returns s as an FPDF_WIDESTRING.
func wide(s string) []uint16 { return utf16.Encode([]rune(s + "\x00")) }

// fromWide decodes an FPDF_WIDESTRING.
func fromWide(b []byte) string {
	units := make([]uint16, len(b)/2)
	_, _ = binary.Decode(b, binary.LittleEndian, units) // b is long enough
	return strings.TrimSuffix(string(utf16.Decode(units)), "\x00")
}

func (n *native) allocate(size uint64) handle {
	at := n.call("malloc", size)
	if at == 0 {
		panic(errMemory)
	}
	return at
}

// view returns a part of PDFium's memory, or nil if it is out of range. It is valid until the next call.
func (n *native) view(at handle, size int) []byte {
	b, _ := n.heap.Read(uint32(at), uint32(size))
	return b
}

// integer returns element i of n.out as an array of C ints.
func (n *native) integer(i int) int {
	return int(int32(binary.LittleEndian.Uint32(n.view(n.out, outSize)[4*i:])))
}

// float is like integer for C floats.
func (n *native) float(i int) float64 { return float64(math.Float32frombits(uint32(n.integer(i)))) }

// double is like integer for C doubles.
func (n *native) double(i int) float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(n.view(n.out, outSize)[8*i:]))
}

// colour is an RGBA colour. The zero value is transparent.
type colour struct{ R, G, B, A int }

func (c colour) grey() int { return (30*c.R + 59*c.G + 11*c.B) / 100 }

// colour returns the result of a function that looks up a colour, and whether it succeeded.
func (n *native) colour(name string, args ...uint64) (colour, bool) {
	if !n.query(name, 4, args...) {
		return colour{}, false
	}
	return colour{n.integer(0), n.integer(1), n.integer(2), n.integer(3)}, true
}
