/** The logo: a telltale, the ribbon on a sail that shows the airflow. */
export function Logo() {
  return (
    <svg viewBox="0 0 20 20" aria-hidden="true">
      <path
        d="M4 2v16M4 6c3-2.600 5.500 2.200 8.500.400 2-1.200 3.500-1 5-.200M4 10.500c2.500-1.800 4.500 1.600 7 .300"
        fill="none"
        stroke="currentColor"
        stroke-width="1.800"
        stroke-linecap="round"
      />
    </svg>
  );
}
