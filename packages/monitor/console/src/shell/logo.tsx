export function Logo() {
  return (
    <div class="logo inline">
      <svg viewBox="0 0 20 20" aria-hidden="true">
        <rect width="20" height="20" rx="5.5" />
        <path d="M8 6h7M5 10h7M8 14h7" />
      </svg>
      aepkit
    </div>
  );
}
