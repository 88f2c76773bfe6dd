package signin

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/errs"
)

func TestPasswordNeedsTwelveCharactersFiveOfThemDistinctAndAtMost1000Bytes(t *testing.T) {
	for _, c := range []struct {
		name, password string
		want           error
	}{
		{"eleven characters", "xoài tím ướ", errs.ErrInvalid},
		{"twelve characters", "xoài tím ướt", nil},
		{"four distinct characters", "zqxkzqxkzqxk", errs.ErrInvalid},
		{"five distinct characters", "zqxkvzqxkvzq", nil},
		{"1,000 bytes", strings.Repeat("zqxkv", 200), nil},
		{"1,001 bytes", strings.Repeat("zqxkv", 200) + "z", errs.ErrInvalid},
	} {
		if err := checkStrength(c.password); !errors.Is(err, c.want) {
			t.Errorf("a password of %s: %v, want %v", c.name, err, c.want)
		}
	}
}
