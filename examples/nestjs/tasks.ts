import { Tasks } from "querator";

const shop = new Tasks("receipts", { keepMs: 86_400_000 });

export const receipt = shop.task<{ order: number }, void>("receipt", { maxRuntimeMs: 60_000 });
