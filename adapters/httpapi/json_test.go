package httpapi

import (
	"bytes"
	"errors"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/admin"
)

// pieces records the longest write.
type pieces struct {
	bytes.Buffer
	longest int
}

func (p *pieces) Write(b []byte) (int, error) {
	p.longest = max(p.longest, len(b))
	return p.Buffer.Write(b)
}

func TestACoverageIsWrittenInPieces(t *testing.T) {
	for _, procedures := range []int{0, 1, 20} {
		doc := admin.Coverage{Titles: map[string]string{"procedures": `<"procedures":[]>`}, Procedures: make([]admin.ProcedureCoverage, procedures)}
		var got, want pieces
		if err := errors.Join(jsonFormat.Marshal(&got, doc), huma.DefaultJSONFormat.Marshal(&want, doc)); err != nil {
			t.Fatal(err)
		}
		if got.String() != want.String() || procedures > 1 && got.longest > want.Len()/4 {
			t.Errorf("%d procedures: the longest write has %d bytes of %s, want %s", procedures, got.longest, &got.Buffer, &want.Buffer)
		}
	}
}
