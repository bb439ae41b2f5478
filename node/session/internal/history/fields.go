package history

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// errMalformed means that the input is not a protobuf message.
var errMalformed = errors.New("malformed protobuf message")

// stream is the input that nested messages share.
type stream struct {
	in     *bufio.Reader
	offset int64 // bytes read so far
}

// ReadByte implements io.ByteReader.
func (s *stream) ReadByte() (byte, error) {
	b, err := s.in.ReadByte()
	if err == nil {
		s.offset++
	}
	return b, err
}

func (s *stream) skipTo(offset int64) error {
	for s.offset < offset {
		n, err := s.in.Discard(int(min(offset-s.offset, 1<<30)))
		s.offset += int64(n)
		if err != nil {
			return err
		}
	}
	return nil
}

// fields reads the fields of one message. It skips content that the caller doesn't read.
type fields struct {
	*stream
	end  int64 // offset of the message's end
	next int64 // offset of the next field
}

// field is the header of a field.
type field struct {
	number protowire.Number
	value  uint64 // value of a varint
	size   int64  // length of bytes, a string or a message; -1 for other types
}

func readFields(in io.Reader) *fields {
	return &fields{stream: &stream{in: bufio.NewReaderSize(in, 64<<10)}, end: math.MaxInt64}
}

// read returns the header of the next field, or io.EOF.
func (f *fields) read() (field, error) {
	if err := f.skipTo(f.next); err != nil {
		return field{}, noEOF(err)
	}
	if f.offset == f.end {
		return field{}, io.EOF
	}
	tag, err := binary.ReadUvarint(f.stream)
	if err != nil {
		if errors.Is(err, io.EOF) && f.end == math.MaxInt64 {
			return field{}, io.EOF
		}
		return field{}, noEOF(err)
	}
	number, kind := protowire.DecodeTag(tag)
	if number < protowire.MinValidNumber {
		return field{}, errMalformed
	}
	head := field{number: number, size: -1}
	f.next = f.offset
	switch kind {
	case protowire.VarintType:
		head.value, err = binary.ReadUvarint(f.stream)
		f.next = f.offset
	case protowire.Fixed32Type:
		f.next += 4
	case protowire.Fixed64Type:
		f.next += 8
	case protowire.BytesType:
		var size uint64
		size, err = binary.ReadUvarint(f.stream)
		if err == nil && (size > math.MaxInt32 || int64(size) > f.end-f.offset) {
			err = errMalformed
		}
		head.size, f.next = int64(size), f.offset+int64(size)
	default:
		err = errMalformed
	}
	if err == nil && f.next > f.end {
		err = errMalformed
	}
	return head, noEOF(err)
}

// each calls do for each field of the message, until there is an error.
func (f *fields) each(do func(field) error) error {
	for {
		head, err := f.read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = do(head)
		}
		if err != nil {
			return err
		}
	}
}

// bytes returns the content of the field that was read last. It returns nil if the field has another type or is larger
// than maxSize.
func (f *fields) bytes(head field, maxSize int64) ([]byte, error) {
	if head.size < 0 || head.size > maxSize {
		return nil, nil
	}
	content := make([]byte, head.size)
	n, err := io.ReadFull(f.in, content)
	f.offset += int64(n)
	return content, noEOF(err)
}

// text returns the content as a string, like bytes.
func (f *fields) text(head field, maxSize int64) (string, error) {
	content, err := f.bytes(head, maxSize)
	return string(content), err
}

// nested returns the fields of the nested message that was read last.
func (f *fields) nested(head field) *fields {
	return &fields{stream: f.stream, end: f.offset + max(head.size, 0), next: f.offset}
}

// countParts counts an encoded message and the messages inside it, at any depth. It stops once the count exceeds maxCount, and at
// malformed input, as decoding does.
func countParts(encoded []byte, schema protoreflect.MessageDescriptor, maxCount int) int {
	count := 1
	for count <= maxCount {
		number, kind, size := protowire.ConsumeField(encoded)
		if size < 0 {
			break
		}

		if known := schema.Fields().ByNumber(number); known != nil && known.Message() != nil && kind == protowire.BytesType {
			_, _, tagSize := protowire.ConsumeTag(encoded)
			part, _ := protowire.ConsumeBytes(encoded[tagSize:])
			count += countParts(part, known.Message(), maxCount-count)
		}
		encoded = encoded[size:]
	}
	return count
}

// noEOF turns io.EOF, in the middle of a message, into io.ErrUnexpectedEOF.
func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
