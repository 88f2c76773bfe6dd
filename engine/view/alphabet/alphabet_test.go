package alphabet_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/alphabet"
)

func ExampleOrder() {
	names := []string{"Tổ 10", "Lê Đạt", "Tổ 2", "Lê Dũng"}
	slices.SortFunc(names, alphabet.Order(i18n.VI))
	fmt.Println(strings.Join(names, ", "))
	// Output: Lê Dũng, Lê Đạt, Tổ 2, Tổ 10
}

func TestTextsFollowTheAlphabetOfTheReader(t *testing.T) {
	for _, c := range []struct {
		lang i18n.Lang
		want string
	}{
		{i18n.VI, "An, Anh, Ánh, Ăn, Ân, Dũng, Đạt, Em, Êm, Oanh, Ôn, Ơn, Uyên, Ưng"},
		{i18n.VI, "An Bình, An Hòa, Anh Sơn"},
		{i18n.VI, "phòng Kinh tế, Phòng Tư pháp, phòng Văn hóa"},
		{i18n.VI, "Khu 0, Khu 1, Khu 2, Khu 2A, Khu 2B, Khu 09, Khu 10, Khu 100"},
		{i18n.EN, "Ân, Anh, Đạt, Dũng, Émile, Eve, Ward 2, Ward 10"},
	} {
		texts := strings.Split(c.want, ", ")
		slices.Reverse(texts)
		alphabet.Sort(c.lang, texts, strings.TrimSpace)
		if got := strings.Join(texts, ", "); got != c.want {
			t.Errorf("in %s: got %s, want %s", c.lang, got, c.want)
		}
	}
}
