package probe

// chromaFormats lists the values of chroma_format_idc.
var chromaFormats = []string{"4:0:0", "4:2:0", "4:2:2", "4:4:4"}

// h264Sampling returns the chroma subsampling and bit depth in the first sequence parameter set of an avcC box (H.264, 7.3.2.1.1).
func h264Sampling(config []byte) (chroma string, depth int) {
	sps := skip(config, 9) // the box's own fields, the set's length and its NAL header
	if len(sps) < 4 {
		return "", 0
	}
	const baseline, main, extended = 66, 77, 88
	if profile := sps[0]; profile == baseline || profile == main || profile == extended {
		return "4:2:0", 8 // these profiles have no other
	}
	bits := bitReader{data: sps[3:]}
	bits.golomb() // seq_parameter_set_id
	format := bits.golomb() % len(chromaFormats)
	if chromaFormats[format] == "4:4:4" {
		bits.next() // separate_colour_plane_flag
	}
	return chromaFormats[format], 8 + bits.golomb()
}

// bitReader reads bits, most significant first. Bits after the end are 1, which ends any code.
type bitReader struct {
	data []byte
	at   int
}

func (r *bitReader) next() int {
	if r.at/8 >= len(r.data) {
		return 1
	}
	bit := r.data[r.at/8] >> (7 - r.at%8) & 1
	r.at++
	return int(bit)
}

// golomb reads an unsigned Exp-Golomb code.
func (r *bitReader) golomb() int {
	zeros := 0
	for zeros < 30 && r.next() == 0 {
		zeros++
	}
	n := 1
	for range zeros {
		n = n<<1 | r.next()
	}
	return n - 1
}
