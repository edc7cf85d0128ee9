// The job of workers.js. The export is BullMQ's sandboxed processor, and its property `handlers` is Querator's.
function compute({ iterations }) {
  let state = 1;
  for (let i = 0; i < iterations; i++) state = (state * 48_271) % 2_147_483_647;
  if (state === 0) throw new Error("the generator never reaches 0"); // This keeps the loop from being optimized away.
}

module.exports = async (job) => compute(job.data);
module.exports.handlers = (item) => compute(item.payload);
