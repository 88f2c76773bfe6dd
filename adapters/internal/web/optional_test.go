package web

import "testing"

func TestTrimIfAnyRemovesOnlyAFinalRemark(t *testing.T) {
	for title, want := range map[string]string{
		"Giấy tờ về quyền sử dụng đất, nếu có": "Giấy tờ về quyền sử dụng đất",
		"Giấy ủy quyền (Nếu có).":              "Giấy ủy quyền",
		"Papers on the land, if any":           "Papers on the land",
		"Bản vẽ, nếu có công trình ngầm":       "Bản vẽ, nếu có công trình ngầm",
		"Bản vẽ (hai bản, nếu có)":             "Bản vẽ (hai bản, nếu có)",
	} {
		if got := TrimIfAny(title); got != want {
			t.Errorf("TrimIfAny(%q) = %q, want %q", title, got, want)
		}
	}
}
