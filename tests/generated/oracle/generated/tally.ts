/** The outcome of checking some programs. */
export interface Tally {
  readonly programs: number;
  readonly runs: number;
  /** The findings of kinds that have an invariant. */
  readonly findings: number;
  /** Those that no run can verify, because the client refuses an earlier call or the program exits. */
  readonly masked: number;
  /** The violations that the runs show. */
  readonly violations: number;
  /** Those that a finding predicts or explains. */
  readonly reported: number;
  /** For each program with findings that no run shows: those findings and its text. */
  readonly falseReports: readonly string[];
}

export const NOTHING: Tally = {
  programs: 0,
  runs: 0,
  findings: 0,
  masked: 0,
  violations: 0,
  reported: 0,
  falseReports: [],
};

/** The analysis may be silent, but not about more than this allows. */
const LEAST_REPORTED = 0.85;
/** Masked findings are unverified, so they must stay rare. */
const MOST_MASKED = 0.05;

export const sum = (a: Tally, b: Tally): Tally => ({
  programs: a.programs + b.programs,
  runs: a.runs + b.runs,
  findings: a.findings + b.findings,
  masked: a.masked + b.masked,
  violations: a.violations + b.violations,
  reported: a.reported + b.reported,
  falseReports: [...a.falseReports, ...b.falseReports],
});

const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;

/** A tally in one line. */
export const summaryOf = ({
  programs,
  runs,
  findings,
  masked,
  violations,
  reported,
  falseReports,
}: Tally): string =>
  `${programs} programs, ${runs} runs; ${findings} findings, ${masked} masked; ${falseReports.length} programs with a false report; ` +
  `${reported} of ${violations} violations reported (${percent(reported / violations)})`;

/** The reasons why a tally fails the check. */
export const failuresOf = ({ findings, masked, violations, reported, falseReports }: Tally): string[] => [
  ...new Set(falseReports.map((text) => `No run shows ${text}`)),
  ...(reported < violations * LEAST_REPORTED
    ? [`Less than ${percent(LEAST_REPORTED)} of the violations are reported.`]
    : []),
  ...(masked > findings * MOST_MASKED
    ? [`More than ${percent(MOST_MASKED)} of the findings are masked.`]
    : []),
];
