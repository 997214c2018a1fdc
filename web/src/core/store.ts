import { useEffect, useState } from "preact/hooks";

/** A value outside of any component. Those that use it are drawn again when it changes. */
export class Store<T> {
  private readonly listeners = new Set<() => void>();

  constructor(private current: T) {}

  get value(): T {
    return this.current;
  }

  set(value: T): void {
    this.current = value;
    this.listeners.forEach((listener) => listener());
  }

  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}

export function useStore<T>(store: Store<T>): T {
  const [, setSeen] = useState({ value: store.value });
  useEffect(() => {
    const update = () => setSeen((seen) => (seen.value === store.value ? seen : { value: store.value }));
    update();
    return store.listen(update);
  }, [store]);
  return store.value;
}
