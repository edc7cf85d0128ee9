// Summarises the rounds of a benchmark.
export const sum = (numbers) => numbers.reduce((total, each) => total + each, 0);
export const median = (numbers) => {
  const sorted = numbers.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
};
export const format = (number, digits = 0) =>
  number.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });
export const spread = (numbers, digits) =>
  `${format(median(numbers), digits)} (${format(Math.min(...numbers), digits)} to ${format(Math.max(...numbers), digits)})`;
