package eventlog

import (
	"bytes"
	"compress/gzip"
	"errors"
	"testing"
)

// BenchmarkRead reports how many events of a generated log are read in a second, including decompression.
func BenchmarkRead(b *testing.B) {
	var file bytes.Buffer
	compressor := gzip.NewWriter(&file)
	if err := errors.Join(GenerateXES(compressor, 1500, 6), compressor.Close()); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	events := 0
	for b.Loop() {
		for trace, err := range openXES(bytes.NewReader(file.Bytes()), Options{}) {
			if err != nil {
				b.Fatal(err)
			}
			events += len(trace.Events)
		}
	}
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
}
