package officefile

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"
)

func TestWorkbookWithManySmallElementsExceedsSizeLimit(t *testing.T) {
	const workbook = `<Relationship Id="w" Type="x/officeDocument" Target="xl/workbook.xml"/>`
	manyParts := map[string]string{}
	for i := range maxParts + 1 {
		manyParts[strconv.Itoa(i)+"/"] = ""
	}
	for name, parts := range map[string]map[string]string{
		"relationships": {"_rels/.rels": strings.Repeat(workbook, maxParts+1)},
		"sheets":        {"_rels/.rels": workbook, "xl/workbook.xml": strings.Repeat("<sheet/>", maxSheets+1)},
		"parts":         manyParts,
	} {
		if _, err := ReadPackage([]byte(zipOf(t, parts))); !errors.Is(err, ErrLarge) {
			t.Errorf("ReadPackage of %s: %v; want ErrLarge", name, err)
		}
	}
}

func zipOf(t testing.TB, parts map[string]string) string {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for part, text := range parts {
		w, err := z.Create(part)
		if err == nil {
			_, err = io.WriteString(w, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
