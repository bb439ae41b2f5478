package endtoend_test

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/testbin"
)

// correctionProperty changes a sheet at random, accepts the comparison's defaults, and returns the first violation.
const correctionProperty = `import("/console/newbatch/compare.js").then(({compare}) => {
	const draft = {sendAt: "2099-01-01T09:00", expiresAt: "2099-01-01T23:59"};
	for (let seed = 1; seed <= 300; seed++) {
		let state = seed, serial = 0;
		const random = n => (state = state * 48271 % 2147483647) % n;
		const textOf = row => row.name + " at " + row.hour;
		const newRow = person => ({name: "P" + ++serial, hour: random(3), person: person ?? String(100 + serial).repeat(4)});
		const itemOf = row => ({id: "i" + ++serial, state: "queued", person: row.person, text: textOf(row), row,
			callback_data: "Row 1: " + row.name, send_at: draft.sendAt, expires_at: draft.expiresAt});

		const rows = Array.from({length: 8}, () => newRow());
		const otherItems = rows.map(itemOf);
		let items = rows.map(itemOf);
		for (let step = 0; step < 7; step++) {
			const i = random(rows.length), row = rows[i];
			const isAlone = rows.every(other => other === row || other.person !== row.person);
			[
				() => row.hour++,
				() => isAlone && (row.person = row.person.slice(0, -1) + random(10)),
				() => rows.splice(i, 0, newRow()),
				() => rows.splice(i, 0, newRow(row.person)),
				() => rows.splice(i, 1),
			][random(5)]();
			rows.push(...rows.splice(0, random(rows.length)).reverse());

			const messages = rows.map((row, n) => ({row: n, name: row.name, text: textOf(row), missing: [], options: [],
				check: {to: row.person, number: row.person, person: row.person, verdict: "ok"}}));
			const lines = compare({draft, messages, items, otherItems, halfReplaced: [], madeAt: 0}, {});
			const before = items;
			for (const line of lines.filter(line => line.selected)) {
				if (otherItems.includes(line.old)) return "seed " + seed + " touches another batch";
				items = items.filter(item => !line.replaces || item !== line.old).concat(line.message ? itemOf(rows[line.key]) : []);
			}

			for (const [n, row] of rows.entries()) {
				const mayLack = lines[n].status === "repeated" && !before.some(item => item.row === row);
				const got = items.filter(item => item.row === row).map(item => item.person + item.text).join();
				if (got !== (mayLack ? "" : row.person + textOf(row))) return "seed " + seed + ": " + JSON.stringify({row, got, rows, before});
			}
		}
	}
	return "";
})`

func TestCorrectionsDefaultsLeaveEachRowItsFinalReminder(t *testing.T) {
	_, b := openNewBatch(t)
	violation, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](correctionProperty, chromedp.EvalAwaitPromise))
	if violation != "" || err != nil {
		t.Error(violation, err)
	}
}

func TestCorrectionKeepsToItsOwnTextAndDay(t *testing.T) {
	testbin.Slow(t)
	f, b := openNewBatch(t)
	batches := "#/accounts/" + f.c.String() + "/batches"
	reopen := func(query string) {
		b.open(batches)
		b.run(chromedp.WaitVisible("#new-batch"))
		b.open(batches + "/new" + query)
	}
	for _, batch := range []struct {
		tag, text string
		day       int
	}{{"doctor", "First {Name}", 2}, {"doctor", "Second {Name}", 3}, {"lab", "Fasting {Name}", 2}} {
		reopen("")
		b.fillBatch(numberedSheet(1))
		b.setBatchField("tag", batch.tag)
		b.setBatchField("batch-text", batch.text)
		b.setBatchField("sendAt", morningIn(batch.day))
		b.previewBatch()
		b.queueBatch(1)
	}

	reopen("?correct=doctor")
	b.run(chromedp.Click("#batch-days button:first-child"))
	b.pasteCells("Name\tPhone\tTime\nPatient 0\t51988880001\t10:00")
	b.wantBatchRows(b.previewBatch(), "2|+5551988880001|First Patient 0|Changed")
	b.queueBatch(1)
	if queued := f.csv("state=queued"); len(queued) != 3 {
		t.Errorf("got %v, want three items", queued)
	}

	b.waitScript(`[localStorage.removeItem("session-manager.batch-texts")]`)
	reopen("?correct=lab")
	b.pasteCells(numberedSheet(1))
	b.waitBatchField("batch-text", "")
}

func TestSendingTimeFollowsTheChosenDay(t *testing.T) {
	testbin.Slow(t)
	_, b := openNewBatch(t)
	first := daysFromNow(3).Format(time.DateOnly)
	later := daysFromNow(5).Format(time.DateOnly)
	sheet := "Name\tPhone\tTime\tDate\nAna\t51988880001\t9:00\t" + first + "\nBen\t+5491100000002\t9:00\t" + later

	b.fillBatch(sheet)
	b.chooseFirstDay()
	b.waitBatchField("sendAt", morningIn(2))
	b.setBatchField("filterValue", later)
	b.waitBatchField("sendAt", morningIn(4))
	b.previewBatch()

	b.run(chromedp.Reload())
	b.pasteCells(sheet)
	b.setBatchField("filterValue", first)
	b.waitBatchField("sendAt", morningIn(2))
}
