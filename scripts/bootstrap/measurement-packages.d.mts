interface SystemPackage {
  readonly debian: string;
}

type PackagesByName = Readonly<Record<string, readonly SystemPackage[]>>;

export const BENCH_EXCEPTIONS: PackagesByName;
export const STRESS_EXCEPTIONS: PackagesByName;
export function measurementPackages(exceptions: PackagesByName, args: readonly string[]): readonly SystemPackage[];
