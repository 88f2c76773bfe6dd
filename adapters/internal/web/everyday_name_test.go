package web

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

func TestSearchFindsShippedProceduresByEverydayNames(t *testing.T) {
	titles := map[string]Searchable{}
	for _, name := range procedures.Names() {
		text, err := procedures.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		titles[name] = Searchable{Title: source.ReadHeading(text).Title.VI}
	}
	search := func(query string) ([]string, bool) {
		return Search(procedures.Names(), query, func(name string) Searchable { return titles[name] })
	}

	for query, want := range map[string][]string{
		"sao y":             {"certified-copy"},
		"Sao y bản chính":   {"certified-copy"},
		"độc thân":          {"marital-status-certificate"},
		"xin giay doc than": {"marital-status-certificate"},
		"làm sổ đỏ":         {"first-land-certificate"},
		"sang tên sổ đỏ":    {"land-transfer"},
		"Nguyễn Văn Thân":   nil,
		"Hoàng Thị Sao Yến": nil,
	} {
		if got, isPartial := search(query); !slices.Equal(got, want) || isPartial {
			t.Errorf("%q finds %v, partial: %v; want %v", query, got, isPartial, want)
		}
	}

	// The counter chooses a sole complete match by itself, so these must remain suggestions.
	for query, want := range map[string]string{
		"cấp lại sổ đỏ":         "first-land-certificate",
		"sang tên xe máy":       "land-transfer",
		"đổi tên hộ kinh doanh": "household-business",
		"sao y bằng đại học":    "certified-copy",
	} {
		if got, isPartial := search(query); !slices.Contains(got, want) || !isPartial {
			t.Errorf("%q finds %v, partial: %v; want %s as a partial match", query, got, isPartial, want)
		}
	}

	for _, name := range everydayNames {
		if got, isPartial := search(name.everyday); len(got) == 0 || isPartial {
			t.Errorf("%q finds no shipped procedure", name.everyday)
		}
	}
}
