package web

import (
	"net/url"
	"slices"
	"testing"
)

func TestSearchMatchesWordsIgnoringCaseAccentsAndOrder(t *testing.T) {
	procedures := []Searchable{
		{Title: "Đăng ký lại khai sinh", Code: "1.004884", Sector: "Hộ tịch"},
		{Title: "Đăng ký khai sinh", Code: "1.001193", Sector: "Hộ tịch"},
		{Title: "Cấp bản sao Trích lục, bản sao Giấy khai sinh", Code: "2.000635", Sector: "Hộ tịch"},
		{Title: "Đăng ký biến động", Code: "1.013831.H41", Sector: "Đất đai"},
	}
	for _, test := range []struct {
		query     string
		want      []int
		isPartial bool
	}{
		{" ", []int{0, 1, 2, 3}, false},
		{"SINH khai dang", []int{1, 0}, false},
		{"biendo", []int{3}, false},
		{"giấy khai sinh", []int{2, 1, 0}, false},
		{"giấy", []int{2}, false},
		{"1.013831", []int{3}, false},
		{"1193", []int{1}, false},
		{"dang ky dat dai", []int{3}, false},
		{"đăng ký khai sinh cho con", []int{1, 0}, true},
		{"Nguyễn Văn Sinh", nil, false},
	} {
		got, isPartial := Search([]int{0, 1, 2, 3}, test.query, func(i int) Searchable { return procedures[i] })
		if !slices.Equal(got, test.want) || isPartial != test.isPartial {
			t.Errorf("%q finds %v, partial: %v", test.query, got, isPartial)
		}
	}
}

func TestPageOfReturnsRowsAndLinksForRequestedPage(t *testing.T) {
	for query, want := range map[string]Pages{
		"page=x":     {1, 50, 101, "", "?page=2"},
		"page=2&q=a": {51, 100, 101, "?page=1&q=a", "?page=3&q=a"},
		"page=9":     {101, 101, 101, "?page=2", ""},
		"page=1":     {1, 0, 0, "", ""},
	} {
		rows, got := PageOf(make([]int, want.Total), &url.URL{RawQuery: query})
		if got != want || len(rows) != want.Last-want.First+1 {
			t.Errorf("%s: %d rows, %+v", query, len(rows), got)
		}
	}
}
