package decode

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
)

// peakLevel is the amplitude, -10 dBFS, to which a recording's peak is scaled.
const peakLevel = 10362

var little = binary.LittleEndian

type encoding struct{ tag, bytes int }

// encodings convert one sample, to any scale.
var encodings = map[encoding]func([]byte) float64{
	{1, 1}: func(b []byte) float64 { return float64(b[0]) - 128 },
	{1, 2}: func(b []byte) float64 { return float64(int16(little.Uint16(b))) },
	{1, 3}: func(b []byte) float64 { return float64(int16(little.Uint16(b[1:])))*256 + float64(b[0]) },
	{1, 4}: func(b []byte) float64 { return float64(int32(little.Uint32(b))) },
	{3, 4}: func(b []byte) float64 { return float64(math.Float32frombits(little.Uint32(b))) },
	{3, 8}: func(b []byte) float64 { return math.Float64frombits(little.Uint64(b)) },
	{6, 1}: func(b []byte) float64 { return float64(g711.ALaw.Decode(nil, b[:1])[0]) },
	{7, 1}: func(b []byte) float64 { return float64(g711.MuLaw.Decode(nil, b[:1])[0]) },
}

// wav is the layout of a WAV file.
type wav struct {
	encoding
	channels, rate int
	start, size    int64 // of the samples; a size of 0 is unknown
}

// readWAVHeader reads the chunks between the RIFF header and the samples.
func readWAVHeader(f io.Reader) (w wav, err error) {
	const extensible, streamed = 0xFFFE, 0x7FFF0000
	in := bufio.NewReader(f)
	for w.start = 12; ; {
		var head [8]byte
		if _, err := io.ReadFull(in, head[:]); err != nil {
			return w, ErrTruncated
		}
		w.start, w.size = w.start+8, int64(little.Uint32(head[4:]))
		if string(head[:4]) == "data" {
			break
		}
		if b, err := in.Peek(26); err == nil && string(head[:4]) == "fmt " {
			w.tag, w.channels, w.rate, w.bytes = int(little.Uint16(b)), int(little.Uint16(b[2:])), int(little.Uint32(b[4:])), (int(little.Uint16(b[14:]))+7)/8
			if w.tag == extensible {
				w.tag = int(little.Uint16(b[24:]))
			}
		}
		skipped, _ := io.CopyN(io.Discard, in, w.size+w.size%2) // the next read reports an error
		w.start += skipped
	}
	if w.size >= streamed {
		w.size = 0
	}
	switch {
	case encodings[w.encoding] == nil:
		return w, fmt.Errorf("the WAV encoding %#x is not supported; record as PCM, floating point, A-law or µ-law", w.tag)
	case w.channels < 1 || w.channels > maxStreams || w.rate < dsp.SampleRate || w.rate > 384000:
		return w, fmt.Errorf("a WAV file must have 1 to %d channels at 8 to 384 kHz, not %d at %d Hz", maxStreams, w.channels, w.rate)
	}
	return w, nil
}

// scan passes each sample to take.
func (w wav) scan(f io.ReadSeeker, take func(channel int, x float64)) error {
	if _, err := f.Seek(w.start, io.SeekStart); err != nil {
		return err
	}
	in, convert, frame := bufio.NewReader(f), encodings[w.encoding], make([]byte, w.channels*w.bytes)
	for left := w.size; w.size == 0 || left >= int64(len(frame)); left -= int64(len(frame)) {
		switch _, err := io.ReadFull(in, frame); {
		case errors.Is(err, io.EOF) && w.size == 0:
			return nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return ErrTruncated
		case err != nil:
			return err
		}
		for i := range w.channels {
			x := convert(frame[i*w.bytes:])
			if math.IsNaN(x) || math.IsInf(x, 0) {
				x = 0
			}
			take(i, x)
		}
	}
	return nil
}

// decodeWAV decodes one call, of which each channel may hold one direction or both.
func decodeWAV(f io.ReadSeeker, out *Output) error {
	w, err := readWAVHeader(f)
	if err != nil {
		return err
	}
	peak := math.SmallestNonzeroFloat32
	if err := w.scan(f, func(_ int, x float64) { peak = max(peak, math.Abs(x)) }); err != nil && !errors.Is(err, ErrTruncated) {
		return err
	}
	c := &call{out: out, result: Call{Title: fmt.Sprintf("audio at %d Hz", w.rate)}}
	defer c.end()
	var resamplers []*resampler
	for i := range w.channels {
		c.newStream(fmt.Sprint("channel ", i+1))
		resamplers = append(resamplers, newResampler(w.rate))
	}
	return w.scan(f, func(channel int, x float64) {
		r, s := resamplers[channel], c.streams[channel]
		if r.add(x / peak * peakLevel); len(r.out) == audio.Block {
			c.now = s.last + dsp.Duration(audio.Block)
			s.playAudio(r.out)
			r.out = r.out[:0]
		}
	})
}

// resampler converts audio to dsp.SampleRate with a windowed sinc filter.
type resampler struct {
	rate, phase int
	window      []float64 // the latest input, oldest first
	out         []int16
}

// The filter spans 2*halfWidth output samples, and is tabulated in steps of 1/fineness of one.
const halfWidth, fineness = 16, 512

var kernel = sync.OnceValue(func() []float64 {
	k := make([]float64, (halfWidth+2)*fineness)
	k[0] = 1
	for i := 1; i < halfWidth*fineness; i++ {
		x := math.Pi * float64(i) / fineness
		k[i] = math.Sin(x) / x * (1 + math.Cos(x/halfWidth)) / 2
	}
	return k
})

func newResampler(rate int) *resampler {
	return &resampler{rate: rate, window: make([]float64, 2*halfWidth*rate/dsp.SampleRate+1)}
}

// add takes one sample, and appends at most one to r.out.
func (r *resampler) add(x float64) {
	r.window = append(r.window[1:], x)
	if r.phase += dsp.SampleRate; r.phase < r.rate {
		return
	}
	r.phase -= r.rate
	k, step, sum := kernel(), dsp.SampleRate/float64(r.rate), 0.0
	offset := halfWidth + float64(r.phase)/float64(r.rate) // of the newest input from the output
	for _, y := range slices.Backward(r.window) {
		sum += y * k[int(math.Abs(offset)*fineness+0.5)]
		offset -= step
	}
	r.out = append(r.out, int16(math.Round(sum*step)))
}
