package charges

import "testing"

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// reachesBinh begins most stories. The desk uses half of its time, and Binh has the case from hour 4.
const reachesBinh = `
	0 em open
	0 em claim
	4 em pass unit=land
	4 binh claim`

func TestBlameForLateCaseIsSplitAmongOfficersAndUnitsInProportionToTheirOverruns(t *testing.T) {
	for _, c := range []struct{ name, story, want string }{
		{"two are slow", reachesBinh + `
			74 binh submit
			210 chair sign
			214 kim issue`, `
			check 4/8
			examine 70/32: binh 38
			sign 136/16: chair 120
			stamp 4/8
			late 126: chair 120 (76%), binh 38 (24%)`,
		},
		{"a colleague takes over", reachesBinh + `
			64 an assign officer=cuc
			84 cuc submit
			92 chair sign
			96 kim issue`, `
			check 4/8
			examine 80/32: binh 28, land 20
			sign 8/16
			stamp 4/8
			late 8: binh 28 (58%), land 20 (42%)`,
		},
		{"it lies unassigned", `
			0 em open
			0 em claim
			4 em pass unit=land
			54 an assign officer=cuc
			78 cuc submit
			86 chair sign
			90 kim issue`, `
			check 4/8
			examine 74/32: land 42
			sign 8/16
			stamp 4/8
			late 2: land 42 (100%)`,
		},
		{"the tax office is slow", reachesBinh + `
			38 binh refer
			138 binh assessed
			146 chair sign
			150 kim issue`, `
			check 4/8
			examine 34/32: binh 2
			tax 100/24: tax office 76
			sign 8/16
			stamp 4/8
			late 62: tax office 76 (97%), binh 2 (3%)`,
		},
		// The wait is 50 hours over, which are divided as 50 to 46.
		{"two opinions are late side by side", reachesBinh + `
			20 binh consult
			90 minh agree in=roads
			94 lam agree in=fire
			102 chair sign
			106 kim issue`, `
			check 4/8
			examine 16/32
			opinions 74: fire 26.04, roads 23.96
			sign 8/16
			stamp 4/8
			late 18: fire 26.04 (52%), roads 23.96 (48%)`,
		},
		// The journal shows no work after either return, so a finding names the chair.
		{"it is returned twice", reachesBinh + `
			32 binh submit
			39 chair back reason
			59 binh submit
			66 chair back reason
			86 binh submit
			87 chair sign
			91 kim issue`, `
			check 4/8
			examine 68/32: chair 14, procedure 22
			sign 15/16
			stamp 4/8
			late 3: chair 14 (100%)`,
		},
		{"an illness is excused", reachesBinh + `
			88 binh submit
			96 chair sign
			100 kim issue
			101 chair rule from=16 to=80 held_by=binh reason`, `
			check 4/8
			examine 84/32: excused 52
			sign 8/16
			stamp 4/8
			late 12: excused 52 (100%)`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(c.story)
			w.want(c.want)
		})
	}
}

func TestDelayIsChargedToProcedureIfStepTimeLimitsSumToMoreThanCaseTimeLimit(t *testing.T) {
	w := newWard(t, edited(licence, "88 working hours", "81 working hours"), wardFile)
	w.play(`
		0 em open
		8 em pass unit=land
		8 binh claim
		40.25 binh refer
		64.25 binh assessed
		80.25 chair sign
		88.25 kim issue`)
	w.want(`
		check 8/8
		examine 32.25/32: binh 0.25
		tax 24/24
		sign 16/16
		stamp 8/8
		late 7.25: procedure 7 (97%), binh 0.25 (3%)`)
}
